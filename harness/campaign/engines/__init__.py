"""The engines of a campaign: strategies, fuzzers and the model checker."""
