#!/usr/bin/env bash
# Usage: client-interop.sh HEARTH PEER_VERSION [GO_TEST_FLAG...]
# Builds efema-server and a Rust device, then tests or benchmarks the Go client
# with them and the program HEARTH, and with the JavaScript client if it is built.
set -euo pipefail

hearth=$1 version=$2
shift 2

if ! command -v cargo >/dev/null; then
	echo "The Rust client and efema-server need cargo: install Rust." >&2
	exit 1
fi

package=./relay/client/internal/interop
export CARGO_TARGET_DIR=$PWD/.cache/cargo
scripts/bench-peer.sh efema-server "$version" .cache/bench
echo "Building the Rust device"
cargo build --quiet --release --locked --manifest-path "$package/device/Cargo.toml"

js=$PWD/relay/client/js
[[ -d $js/dist ]] && scripts/check-node.sh || js=

NO_PROXY='*' go test -vet=off -count 1 "$package" "$@" -args -hearth "$(realpath "$hearth")" \
	-peer "$PWD/.cache/bench/bin/efema-server" -device "$CARGO_TARGET_DIR/release/rust-device" -js "$js"
