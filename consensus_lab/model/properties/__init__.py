"""What a run must satisfy.

A *safety* property can be violated at any step. An *eventual* property is violated only by a run that ends, or that
repeats a *fair* cycle, in which nothing that has to happen is put off forever. `definitions` has the base class and the
properties of consensus, `temporal` has constructors such as `always` and `leads_to`, and `fairness` judges a cycle.
`reads` finds the fields that a violation is about.
"""
