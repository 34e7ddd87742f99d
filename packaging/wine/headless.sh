#!/usr/bin/env bash
# Usage: headless.sh WINDOWS.exe LINUX FOLDER
# Tests the Windows command-line program under Wine, and runs the Go test programs in
# FOLDER. Saves logs there. Run it under confine.sh.
set -Eeuo pipefail

linux=$(realpath "$2") folder=$(realpath "$3")
source packaging/wine/common.sh
cli=$(realpath "$1")

start_relay() {
	wine "$cli" serve >>"$folder/relay.log" 2>&1 &
	relay=$!
	eventually healthy "$url"
	eventually hearth status
}

# follow_ended publishes an event, because follow notices a closed pipe when it writes.
follow_ended() { hearth publish nul '{"type": "more"}' && test -s follow.status; }

test_commands() {
	cp "$cli" hearth.exe
	# Pipes in Wine's cmd deliver no input.
	printf '%s\r\n' 'echo {"type": "from_cmd"} >cmd.json' 'hearth publish nul - <cmd.json' >publish.bat
	win cmd /c publish.bat >/dev/null
	printf '\xef\xbb\xbf{"type": "bom"}\r\n' >bom.json
	printf '{"type": "wide", "room": "Küche"}\r\n' | iconv --to-code UTF-16 >wide.json
	for file in bom.json wide.json; do hearth publish nul - <"$file" >/dev/null; done
	for text in from_cmd bom Küche; do prints "$text" hearth follow nul --once; done
	ok "publish reads from cmd, a byte order mark and UTF-16"

	{ hearth follow nul 2>"$folder/follow.log" && echo 0 >follow.status; } | true &
	eventually follow_ended
	test ! -s "$folder/follow.log"
	ok "follow exits quietly when its reader is gone"

	hearth export nul >/dev/null
	for path in 'C:\Dätä #1 100%' '\\?\C:\extended'; do
		hearth import stream-nul.hearth --data "$path" >/dev/null
		prints nul hearth streams --data "$path"
	done
	not hearth serve --port 0 --data '\\127.0.0.1\share\data' 2>"$folder/share.log"
	grep --quiet 'network share' "$folder/share.log"
	ok "reserved names and unusual paths work; a share is refused"

	# Wine stores access lists as file modes.
	[[ $(stat --format %a "$data") == 7?0 ]]
	ok "the data folder is private"
}

# test_accounts restarts the relay with the default local_users.
test_accounts() {
	kill_relay
	HEARTH_LOCAL_USERS='' start_relay
	prints 'needs an access key' curl --silent --noproxy '*' --max-time "$limit" "$url/v1/limits"

	mkdir Own
	echo 'a passphrase for the test' >own-passphrase
	hearth sync Own --stream own --passphrase-file own-passphrase --once --yes --relay "$url" --data 'C:\own-data' >/dev/null
	ok "only a program of the relay's account needs no key"
}

unset DISPLAY
setup
start_relay
test_recovery
test_commands
test_pairing --relay 192.0.2.2:2451
test_accounts
for program in "$folder"/*.test.exe; do
	prints '--- PASS' win "$program" -test.v -test.run '^TestWindows|^TestExec$'
	ok "${program##*/}"
done
