"""Interoperability tests against etcd."""
