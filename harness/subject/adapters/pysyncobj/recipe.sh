# shellcheck shell=bash disable=SC2034,SC2154
# How ci/subject runs PySyncObj. Only Debian's own Python finds the package.
setup=--subject=pysyncobj
inputs=(/usr/lib/python3/dist-packages/pysyncobj)
command=(env "PYTHONPATH=$root/harness/subject/kits/python"
  /usr/bin/python3 "$here/adapter.py")
