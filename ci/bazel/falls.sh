#!/bin/sh
# falls.sh TEXT COMMAND...: succeeds if the command fails and says TEXT.
text=$1
shift
if said=$("$@" 2>&1); then
  echo "expected a failure, but the command succeeded: $*"
  exit 1
fi
case $said in
  *"$text"*) exit 0 ;;
esac
echo "the command failed, but its output does not contain '$text':"
echo "$said"
exit 1
