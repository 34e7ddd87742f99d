#!/usr/bin/env bash
# Usage: check-go.sh
# Fails with a message unless the go command is, or switches to, a version that go.mod accepts.
set -euo pipefail
cd "${0%/*}/.."

needed=$(sed -n 's/^go \([0-9.]*\).*/\1/p' go.mod)

# version prints the version of the Go that runs in the current folder, such as 1.19.8.
version() { go version | sed -n 's/^go version[a-z ]* go\([0-9.]*\).*/\1/p'; }

# suffices VERSION reports whether it is recent enough.
suffices() { printf '%s\n' "$needed" "$1" | sort -V -C; }

found="no go on the PATH"
if path=$(command -v go); then
	# In the module, Go 1.21 and later download go.mod's toolchain, unless GOTOOLCHAIN forbids it.
	suffices "$(version)" && exit

	installed=$(cd / && GOTOOLCHAIN=local version 2>/dev/null) || installed=
	if suffices "$installed"; then
		echo "Go could not switch to the toolchain in go.mod, which it must download first.
Your Go $installed builds Hearth too, but may lack security fixes. To use it, repeat the command after:
  export GOTOOLCHAIN=local" >&2
		exit 1
	fi
	found="Go ${installed:-of an unknown version} at $path"
fi

echo "Hearth needs Go $needed or later; found $found.
Install it from https://go.dev/dl/ and put its bin folder first on the PATH.
For a small computer such as a Raspberry Pi, build on another computer: see docs/relay/server.md." >&2
exit 1
