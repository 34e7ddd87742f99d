#!/usr/bin/env bash
# Usage: interop.sh HEARTH CLIENTS
# Builds each Cargo package in the folder CLIENTS, and runs it with --relay URL
# against a fresh relay, started from the program HEARTH. A package's program has
# the name of its folder.
#
# A client with access keys runs three ways: on loopback, from a second network
# namespace over HTTPS, and there through "hearth link". The last two need root.
set -euo pipefail

hearth=$1 clients=$2
manifests=("$clients"/*/Cargo.toml)
if [[ ! -f ${manifests[0]} ]]; then
	echo "$clients has no folder with a Cargo.toml. Check INTEROP." >&2
	exit 1
fi

scratch=$(mktemp -d)
pids=() namespaces=() failed=0
stop() {
	local pid namespace
	for pid in "${pids[@]}"; do
		kill "$pid" 2>/dev/null || true
		wait "$pid" || true
	done
	for namespace in "${namespaces[@]}"; do
		ip netns del "$namespace"
	done
	pids=() namespaces=()
	rm -rf "${scratch:?}"/*
}
trap 'stop; rm -rf "$scratch"' EXIT

# start NAME COMMAND... runs a relay or link on the data folder NAME and sets
# url to its address.
start() {
	local log=$scratch/$1.log
	: >"$log" # must exist before the loop below reads it
	"${@:2}" --data "$scratch/$1" >"$log" 2>&1 </dev/null &
	pids+=($!)
	# Wait up to 30 s, for loaded machines.
	for _ in {1..300}; do
		url=$(sed -n 's/^listening on \(http:[^ ]*\)$/\1/p' "$log")
		[[ -z $url ]] || return 0
		kill -0 $! 2>/dev/null || break
		sleep 0.1
	done
	echo "The $1 did not start:"
	cat "$log"
	return 1
}

# check TITLE COMMAND... runs a client and reports the result.
check() {
	if NO_PROXY='*' "${@:2}"; then
		echo "ok    $1"
	else
		echo "FAIL  $1; logs:"
		cat "$scratch"/*.log
		failed=1
	fi
}

owner() { "${on_home[@]}" "$hearth" "$@" --data "$scratch/relay"; }

# add_keys sets key to a write key, and more_keys to the flags for a read key
# and a key of another space.
add_keys() {
	local reader other
	key=$(owner keys add writer)
	reader=$(owner keys add reader --access read)
	other=$(owner keys add other --space other)
	more_keys=(--read-key "$reader" --other-key "$other")
}

# pairing_field NAME prints a field of a new pairing.
pairing_field() { owner pair --json | sed -n "s/.*\"$1\": *\"\([^\"]*\)\".*/\1/p"; }

# check_network NAME CLIENT runs a client from a second namespace.
check_network() {
	local home=interop-home-$$ guest=interop-guest-$$ i address host
	if ! ip netns add "$home" 2>/dev/null; then
		echo "FAIL  $1 over HTTPS and through a link: cannot create network namespaces"
		failed=1
		return
	fi
	namespaces=("$home")
	ip netns add "$guest"
	namespaces+=("$guest")
	ip link add lan0 netns "$home" type veth peer name lan0 netns "$guest"
	for i in 0 1; do
		ip -n "${namespaces[i]}" address add "10.78.0.$((i + 1))/24" dev lan0
		ip -n "${namespaces[i]}" link set lo up
		ip -n "${namespaces[i]}" link set lan0 up
	done
	local on_home=(ip netns exec "$home") on_guest=(ip netns exec "$guest")
	start relay "${on_home[@]}" "$hearth" serve --share --interface lan0
	add_keys

	# A hosts file stands in for the system's mDNS resolver. Only the client sees
	# the mount.
	owner ca >"$scratch/ca.pem"
	address=$(pairing_field url)
	host=${address#https://}
	echo "10.78.0.1 ${host%:*}" >"$scratch/hosts"
	# shellcheck disable=SC2016 # expanded by the inner shell
	check "$1 over HTTPS" "${on_guest[@]}" unshare --mount sh -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$scratch/hosts" \
		env SSL_CERT_FILE="$scratch/ca.pem" "$2" --relay "$address" --key "$key" "${more_keys[@]}"

	start link "${on_guest[@]}" "$hearth" link "$(pairing_field code)"
	key=$("$hearth" link --print-key --data "$scratch/link")
	check "$1 through a link" "${on_guest[@]}" "$2" --relay "$url" --key "$key" "${more_keys[@]}"
}

# cargo writes a lock file next to the sources, which may not be writable.
sources=$PWD/.cache/interop
mkdir -p "$sources"
cp -R "$clients/." "$sources"
chmod -R u+w "$sources"
export CARGO_TARGET_DIR=$PWD/.cache/cargo

on_home=()
for manifest in "${manifests[@]}"; do
	name=$(basename "${manifest%/*}")
	echo "Building the client $name"
	# Starting from one lock file pins the dependencies, and compiles them only once.
	cp relay/client/internal/interop/device/Cargo.lock "$sources/$name"
	cargo build --quiet --release --manifest-path "$sources/$name/Cargo.toml"
	client=$CARGO_TARGET_DIR/release/$name
	start relay "$hearth" serve --listen 127.0.0.1:0
	if grep -q '^default = .*"keyed"' "$sources/$name/Cargo.toml"; then
		add_keys
		check "$name on loopback" "$client" --relay "$url" --key "$key" "${more_keys[@]}"
		stop
		check_network "$name" "$client"
	else
		check "$name" "$client" --relay "$url"
	fi
	stop
done
exit "$failed"
