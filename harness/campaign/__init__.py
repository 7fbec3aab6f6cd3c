"""What ci/campaign is made of. Start at store.py, then campaign.py.

Everything that a campaign learns is a record with a join: of two versions it
makes the one that knows what both do, in whatever order and however often they
meet. So stores of many machines become one without locks between them.
"""
