# Usage: check.sh BOOTSTRAP. Produces a record, and consumes it in a group.
set -e
echo pizza | kcat -b "$1" -X broker.address.family=v4 -P -t orders
kcat -b "$1" -X broker.address.family=v4 -X auto.offset.reset=earliest -c 1 -f 'received %s\n' -G kitchen orders
