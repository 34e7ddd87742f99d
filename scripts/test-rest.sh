#!/usr/bin/env bash
# Usage: test-rest.sh RECORD DISK TEST-PROGRAM ARGUMENT...
# Runs the tests of a program that the quick run has not run in full, through isolate.sh.
# scripts/internal/testrecord has written the folder RECORD.
#
# TMPDIR may be in memory, so the tests about the disk get the folder DISK instead. So does a whole package that the record lacks.
set -euo pipefail

# go test runs each program in the folder of its package.
root=$(cd "${0%/*}/.." && pwd)
record=$1/hearth${PWD#"$root"}
disk=$2
run=("$root/scripts/isolate.sh" "${@:3}")

if [[ ! -f $record/skip ]]; then
	TMPDIR=$disk exec "${run[@]}"
fi
if [[ -f $record/disk ]]; then
	TMPDIR=$disk "${run[@]}" "-test.run=$(<"$record/disk")"
fi
HEARTH_TEST_MEMORY=1 exec "${run[@]}" "-test.skip=$(<"$record/skip")"
