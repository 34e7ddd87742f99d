#!/usr/bin/env bash
# Usage: check-node.sh
# Fails with a message unless npm and a recent Node are installed.
set -euo pipefail

needed=26
found=$(node --version 2>/dev/null) || found=

if ! printf '%s\n' "$needed" "${found#v}" | sort -V -C; then
	echo "The JavaScript client needs Node $needed or later; found ${found:-none}." >&2
	exit 1
fi

if ! command -v npm >/dev/null; then
	echo "The JavaScript client needs npm; found none." >&2
	exit 1
fi
