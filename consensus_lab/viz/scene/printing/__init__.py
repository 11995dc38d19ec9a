"""How a value looks on a card, a message or a line of code.

A value prints as *chips*, which are short boxes of text; see `chips`. `printer` chooses them, `value_labels` gives each
proposed value its label and color, `ballots` gives each ballot its name, and `phrases` has the English that captions,
cards and alt text share.
"""
