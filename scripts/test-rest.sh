#!/usr/bin/env bash
# Usage: test-rest.sh RECORD TEST-PROGRAM ARGUMENT...
# Runs the tests of a program that the quick run has not run in full, through isolate.sh.
# scripts/internal/testrecord has written the folder RECORD.
#
# TMPDIR may be in memory, so the tests about the disk run without it. So does a whole package that the record lacks.
set -euo pipefail

# go test runs each program in the folder of its package.
root=$(cd "${0%/*}/.." && pwd)
record=$1/hearth${PWD#"$root"}
run=("$root/scripts/isolate.sh" "${@:2}")

if [[ ! -f $record/skip ]]; then
	exec env -u TMPDIR "${run[@]}"
fi
if [[ -f $record/disk ]]; then
	env -u TMPDIR "${run[@]}" "-test.run=$(<"$record/disk")"
fi
exec "${run[@]}" "-test.skip=$(<"$record/skip")"
