# shellcheck shell=bash
# Setup and steps that the Wine tests share. Source it under confine.sh, which ends all
# processes, with these variables set:
: "${folder:?for logs and screenshots}" "${linux:?the Linux program}"
# The test also sets cli, the Windows command-line program, and defines start_relay.
cli='' relay=''

sources=$(realpath packaging/wine)
url=http://127.0.0.1:2451
limit=120 # seconds for any one command or condition

fail() {
	tail --verbose --lines=20 "$folder"/*.log >&2 || true
	echo "FAIL  $*" >&2
	exit 1
}
ok() { echo "ok    $* ($SECONDS s)"; }

# eventually COMMAND... retries the command until it succeeds.
eventually() {
	local deadline=$((SECONDS + limit))
	until "$@" >"$folder/last-attempt.log" 2>&1; do
		((SECONDS < deadline)) || fail "timed out: $*"
		sleep 0.3
	done
}
not() { ! "$@"; }

# prints TEXT COMMAND... reports whether the command succeeds and prints the text.
prints() { "${@:2}" >"$folder/last-output.log" && grep --quiet --text --fixed-strings -- "$1" "$folder/last-output.log"; }

win() { timeout --kill-after=5 "$limit" wine "$@"; }
hearth() { win "$cli" "$@"; }
request() { curl --silent --show-error --fail --noproxy '*' --max-time "$limit" "$@"; }
healthy() { request --max-time 5 "$1/health"; }

# append URL WORD appends an entry of four bytes to the stream notes.
append() {
	printf '\xa2\x00\x01\x01\x81\x44%s' "$2" |
		request --output /dev/null --data-binary @- --header 'Content-Type: application/cbor' "$1/v1/streams/notes/entries"
}
holds() { prints "$1" request "$url/v1/streams/notes/entries"; }

# setup creates a LAN with a Linux peer and a new Wine prefix, and changes to its drive C.
setup() {
	trap 'fail "${FUNCNAME[*]}: $BASH_COMMAND"' ERR
	scratch=$(mktemp -d)
	trap 'timeout 30 wineserver --kill || true; rm -rf "$scratch" || true' EXIT
	rm -f "$folder"/*.{log,png}

	exec 3< <(exec unshare --net sh -c 'echo; exec sleep infinity')
	peer=(nsenter --net --target $!)
	read -r -t "$limit" _ <&3
	ip link add lan0 type veth peer name lan1 netns $!
	ip address add 192.0.2.1/24 dev lan0 # reserved for documentation by RFC 5737
	ip link set lan0 up
	"${peer[@]}" sh -ec 'ip address add 192.0.2.2/24 dev lan1; ip link set lan1 up; ip link set lo up'

	# The user name has a space, as many on Windows do.
	export HOME=$scratch TMPDIR=$scratch USER='Test User' LC_ALL=C.UTF-8 WINEPREFIX=$scratch/wine WINEDEBUG=-all
	export WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=;bcryptprimitives,powershell.exe=n'
	unset "${!XDG_@}" "${!HEARTH_@}" WAYLAND_DISPLAY
	export HEARTH_LOCAL_USERS='*' # curl is a Linux program, so Wine knows no account for it
	mkdir "$WINEPREFIX"
	wineserver --persistent
	limit=600 win wineboot --init >"$folder/wine.log" 2>&1
	win winecfg -v win10
	cd "$WINEPREFIX/drive_c" || exit
	x86_64-w64-mingw32-gcc -Wall -shared -o windows/system32/bcryptprimitives.dll "$sources/shim.c" -lbcrypt -ldbghelp -lntdll -lws2_32
	data=$PWD/users/$USER/AppData/Local/hearth
	ok "$(win --version) is ready"
}

port_closed() { [[ -z $(ss --no-header --listening --tcp sport 2451) ]]; }

# kill_relay ends the process $relay without a shutdown.
kill_relay() {
	kill -KILL "$relay"
	wait "$relay" 2>/dev/null || true
	eventually port_closed
}

# test_recovery needs a running relay, and leaves one.
test_recovery() {
	append "$url" kept
	kill_relay
	start_relay
	holds kept
	ok "an acknowledged entry survives a kill"

	mkdir 'Bäck ups'
	hearth backup 'C:\Bäck ups' >/dev/null
	append "$url" late
	kill_relay
	hearth restore --force 'Bäck ups'/*.backup >/dev/null
	hearth verify >/dev/null
	start_relay
	holds kept
	not holds late
	compgen -G "$data/before-restore-*/hearth.db" >/dev/null
	ok "a backup is restored"
}

linux_hearth() { timeout "$limit" "${peer[@]}" "$linux" "$@" --data "$scratch/linux"; }

# test_pairing FLAG... links to a Linux relay on port 2452, and sets link to the process ID.
test_pairing() {
	local code
	"${peer[@]}" "$linux" serve --share --data "$scratch/linux" >"$folder/linux.log" 2>&1 &
	eventually prints '"code"' linux_hearth pair --json
	code=$(sed -n 's/.*"code": *"\([^"]*\)".*/\1/p' "$folder/last-output.log")
	wine "$cli" link "$code" --data 'C:\link' --listen 127.0.0.1:2452 "$@" >"$folder/link.log" 2>&1 &
	link=$!
	eventually append http://127.0.0.1:2452 link
	prints notes linux_hearth streams
	kill -0 "$link"
	ok "a link pairs with a Linux relay and writes to it"
}
