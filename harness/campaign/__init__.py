"""What ci/campaign is made of. Start at trace_set.py, then commands/batch.py.

A store is a set of traces. A campaign replays them on its own program, searches,
and judges only what it saw itself. Everything in a store merges by union, so
stores of many machines become one without locks between them.
"""
