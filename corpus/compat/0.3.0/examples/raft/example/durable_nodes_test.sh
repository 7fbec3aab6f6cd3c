#!/bin/sh
exec "$1" "$TEST_TMPDIR/data"
