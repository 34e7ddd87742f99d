#!/usr/bin/env bash
# Usage: bench-peer.sh CRATE VERSION ROOT
# Installs VERSION of the crate in ROOT/bin. Without cargo, prints a note and succeeds.
set -euo pipefail

crate=$1 version=$2 root=$3

if [[ $("$root/bin/$crate" --version 2>/dev/null) == "$crate $version" ]]; then
	exit 0
fi
if ! command -v cargo >/dev/null; then
	echo "cargo not found; skipping the comparison with $crate." >&2
	exit 0
fi
echo "Building $crate $version" >&2
CARGO_TARGET_DIR=$PWD/.cache/cargo cargo install --quiet --locked --root "$root" --version "=$version" "$crate"
