#!/usr/bin/env bash
# Usage: isolate.sh [--network] COMMAND...
# Runs a test program so that it cannot disturb the tests of other packages. That needs root and
# the right to create namespaces. Otherwise it runs the program as it is, or fails if CI is true.
#
# Each program gets its own mounts, because a namespace that another package creates would keep
# a shared mount in use. With --network, and in the packages that test the whole program, it also
# gets its own network and processes.
set -euo pipefail

wrapper=(unshare --mount)
confine=${0%/*}/confine.sh

if [[ $1 == --network ]]; then
	wrapper=("$confine")
	shift
fi

# go test runs each program in the folder of its package.
case $PWD in
*/app | */discovery | */windowtest | */mishaptest | */interop)
	wrapper=("$confine")
	;;
*/faulttest) # it mounts block devices, which confine.sh does not allow
	wrapper+=(--net --pid --fork --kill-child --mount-proc sh -ec 'ip link set lo up; "$@"; exit' sh)
	;;
esac

if ((EUID == 0)) && "${wrapper[@]}" true; then
	exec "${wrapper[@]}" "$@"
fi

if [[ ${CI:-} == true ]]; then
	echo "Cannot isolate $1: that needs root and namespaces." >&2
	exit 1
fi
exec "$@"
