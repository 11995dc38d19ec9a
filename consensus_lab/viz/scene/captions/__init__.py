"""The sentences that say what happens in a run.

A step becomes records first, and words last. `facts` lists what it did, with the values themselves, and `changes`
narrows each field's change. `writer` turns those records into the step's *caption*. Its *story* is a shorter caption,
which the same writer makes of the records that `brief` keeps. `log_stories` has the stories of elections and commits.

`violations` words the verdicts that a step reaches, and `ending` how the run ends, with an `outlook` for a reader's
fork. `selector` picks the steps that a figure lists if its author hasn't, by their `news`, and `moments` puts their
captions together.

Text that has been written is only ever joined or compared. No rule reads it, so no value or name can change the
words around it.
"""
