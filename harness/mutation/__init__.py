"""Mutation testing: builds the mutants of corpus/bugs and tests them."""
