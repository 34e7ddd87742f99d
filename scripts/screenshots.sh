#!/usr/bin/env bash
# Usage: screenshots.sh HEARTH FOLDER
# Runs HEARTH, the program of make build-tested, on a virtual display, fills it with sample data
# and saves light and dark screenshots of each screen in FOLDER.
set -euo pipefail

# The Folders screen shows paths, so the sample folders live in a private /srv. The relay is
# shared on a private network.
if [[ -z ${PRIVATE_MOUNTS-} ]]; then
	PRIVATE_MOUNTS=1 exec unshare --map-root-user --mount --net "$0" "$@"
fi
mount -t tmpfs samples /srv
touch /srv/.hearth-test-disk # so that its backups count as protection
ip link add lan0 type veth peer name veth0
ip address add 192.168.1.20/24 dev lan0
for interface in lo lan0 veth0; do ip link set "$interface" up; done

hearth=$1 folder=$2
mkdir -p "$folder"
scratch=$(mktemp -d)
started=()
stop() {
	kill "${started[@]}" 2>/dev/null || true # some have already exited
	wait
	rm -rf "$scratch"
}
trap stop EXIT

# The X server picks a free display and reports its number.
mkfifo "$scratch/display"
Xvfb -displayfd 3 -noreset -screen 0 1280x800x24 +extension GLX -nolisten tcp 3>"$scratch/display" 2>/dev/null &
started+=($!)
read -r number <"$scratch/display"
export DISPLAY=:$number WAYLAND_DISPLAY='' HEARTH_KEYRING=off
openbox 2>/dev/null &
started+=($!)

# batch EPOCH SIZE... prints a batch of random entries that look sealed.
batch() {
	local epoch=$1
	shift
	# shellcheck disable=SC2059 # the format contains computed bytes
	printf "\xa2\x00\x$(printf %02x "$epoch")\x01\x$(printf %02x $((0x80 + $#)))"
	for size in "$@"; do
		# shellcheck disable=SC2059
		printf "\x59\x$(printf %02x $((size >> 8)))\x$(printf %02x $((size & 255)))S\x01"
		head -c $((size - 2)) /dev/urandom
	done
}

# request CURL-ARGUMENT... sends a request, with the access key in $key if that is set.
request() {
	curl --silent --output /dev/null ${key:+--header "Authorization: Bearer $key"} "$@"
}

# add_device NAME prints the access key of a new device.
add_device() {
	"$hearth" keys add "$1" --data "$data" 2>/dev/null | grep -o 'efema_[0-9a-f]*'
}

# write STREAM EPOCH SIZE... appends such a batch.
write() {
	batch "${@:2}" >"$scratch/batch"
	request --data-binary @"$scratch/batch" --header 'Content-Type: application/cbor' "$url/v1/streams/$1/entries"
}

# write_samples writes the encrypted entries of five apps.
write_samples() {
	local i
	for i in {1..40}; do
		write notes $((1 + i / 25)) $((300 + RANDOM % 2000)) $((200 + RANDOM % 900))
		write calendar 3 $((500 + RANDOM % 1500))
		((i % 3)) || write photos-index 1 900 900 900 1200 800 1000
		((i % 8)) || write recipes 1 $((700 + RANDOM % 300))
		((i % 9)) || write shopping 1 $((200 + RANDOM % 300))
	done
}

# cause_refusals adds two devices, one with a mistyped URL and one with an outdated app.
cause_refusals() {
	key=$(add_device "Kitchen display") request --data '{}' "$url/reflex/v1/streams/sensors/event"
	laptop=$(add_device Laptop)
	key=$laptop write notes 1 400
}

# publish JSON [STREAM] appends events to a stream, by default "sensors".
publish() {
	request --data "$1" --header 'Content-Type: application/json' "$url/reflex/v1/streams/${2-sensors}/events"
}

# install_rules creates sample rules and publishes events that trigger them.
install_rules() {
	local rule number=0 token
	token=$(grep -o '"token": *"[^"]*' "$data/run.json" | cut -d'"' -f4)
	while read -r rule; do
		key=$token request --header 'Content-Type: application/json' \
			--data '{"command_id":"rule-'"$((number += 1))"'","command":{"type":"install_rule","rule":'"$rule"'}}' \
			"$url/reflex/v1/streams/workshop/commands"
	done <<-'RULES'
		{"name":"door-left-open","when":{"filter":{"kind":"on","types":["door.opened"]},"pattern":{"kind":"absence","within":"PT4H","from_save":false}},"then":{"action":"notify","params":{"title":"The workshop is open"}}}
		{"name":"no-backup-for-a-day","streams":["_relay"],"when":{"filter":{"kind":"on","types":["backup_done"]},"pattern":{"kind":"absence","within":"P1D"}},"then":{"action":"notify","params":{"title":"No backup for a day"}}}
		{"name":"printer-is-done","when":{"filter":{"kind":"on","types":["print.finished"]}},"then":{"action":"publish","params":{"event":{"type":"reminder.sent","text":"{{event.part}} is ready"}}}}
		{"name":"saw-runs-hot","when":{"filter":{"kind":"on","types":["motor.hot"]},"pattern":{"kind":"count","at_least":2,"within":"PT10M"}},"scope":{"fields":["machine"]},"then":{"action":"notify","params":{"title":"{{event.machine}} runs hot","text":"{{event.celsius}} degrees"}},"retry":{"max_attempts":2}}
	RULES
	publish '{"events":[{"event":{"type":"door.opened"}},{"event":{"type":"print.finished","part":"The hook"}}]}' workshop
	publish '{"events":[{"event":{"type":"motor.hot","machine":"band saw","celsius":81}},{"event":{"type":"motor.hot","machine":"band saw","celsius":84}}]}' workshop
	publish '{"events":[{"event":{"type":"motor.hot","machine":"lathe"}},{"event":{"type":"motor.hot","machine":"lathe"}}]}' workshop
}

# publish_samples publishes typical household events.
publish_samples() {
	local i
	for i in {1..9}; do
		publish '{"type":"climate.measured","room":"living room","celsius":20.'"$i"',"humidity":4'"$i"'}'
		publish '{"type":"door.opened","door":"garden","by":"handle"}'
		publish '{"type":"climate.measured","room":"cellar","celsius":12.'"$i"',"humidity":6'"$i"'}'
		publish '{"type":"door.closed","door":"garden"}'
	done
	publish '{"events":[{"id":"laundry-12","event":{"type":"washer.finished","programme":"cotton 40","minutes":118,"kwh":0.640}}]}'
	publish '{"type":"climate.measured","room":"bath","celsius":22.4,"humidity":58}'
	publish '{"correlation_id":"laundry-12","events":[{"event":{"type":"reminder.sent","text":"The laundry is done","to":"kitchen display"}}]}'
	publish '{"correlation_id":"laundry-12","events":[{"event":{"type":"reminder.seen","on":"kitchen display","after_minutes":7}}]}'
	publish '{"type":"doorbell.rung","message":"Somebody is at the front door","camera":true}'
}

# shot NAME captures the window after animations have ended.
shot() {
	sleep 1.5
	import -window "$window" +dither -colors 255 -strip "png8:$folder/$1.png"
}

# open_window starts the program on $data and waits for its window and its relay.
open_window() {
	FYNE_THEME=$theme "$hearth" --data "$data" --share --name "Desktop" 2>"$scratch/log" &
	program=$!
	started+=("$program")
	# The search also fails if another window disappears while it runs.
	until window=$(xdotool search --limit 1 --onlyvisible --name '^Hearth$' 2>/dev/null); do
		kill -0 "$program"
		sleep 0.2
	done
	until url=$(grep -o 'http://[^"]*' "$data/run.json" 2>/dev/null | head -1) && [[ -n $url ]]; do sleep 0.1; done
}

close_window() {
	kill "$program"
	wait "$program" || true
}

# sync_folders syncs sample folders, and lists them for the window's next start.
sync_folders() {
	local name dir i list=
	echo 'four or more random words' >"$scratch/passphrase"
	for name in Documents Photos Scans; do
		dir=/srv/$name
		rm -rf "$dir"
		mkdir "$dir"
		for ((i = 20 + RANDOM % 200; i > 0; i--)); do
			head -c $((RANDOM * 20)) /dev/urandom >"$dir/$i.pdf"
		done
		"$hearth" sync "$dir" --once --data "$data" --passphrase-file "$scratch/passphrase" >/dev/null
		list+='{"dir":"'$dir'","stream":"'${name,}'"},'
	done
	echo "[${list%,}]" >"$data/folders.json"
}

mkdir "$scratch/home"
env -u XDG_CONFIG_HOME -u XDG_DATA_HOME HOME="$scratch/home" dbus-run-session "${0%/*}/screenshot-tray.sh" "$hearth" "$folder/tray.png"

for theme in light dark; do
	suffix=
	[[ $theme == light ]] || suffix=-dark
	data=$scratch/$theme
	open_window
	shot "welcome$suffix"
	write_samples
	publish_samples
	mkdir "/srv/app-backups$suffix"
	"$hearth" backup --data "$data" --every 1d "/srv/app-backups$suffix" >/dev/null

	xdotool key ctrl+2
	sleep 1
	# The coordinates assume the default window size.
	xdotool mousemove --window "$window" 300 245 click 1
	sleep 1
	xdotool mousemove --window "$window" 900 307 click 1 mousemove --window "$window" 400 700
	shot "streams$suffix"
	xdotool mousemove --window "$window" 300 341 click 1
	sleep 1
	xdotool mousemove --window "$window" 900 266 click 1
	sleep 1
	xdotool mousemove --window "$window" 1025 497 click 1 mousemove --window "$window" 400 700
	shot "events$suffix"

	cause_refusals
	xdotool key ctrl+1
	sleep 4 # the list of active streams lags
	shot "overview-issue$suffix"

	install_rules
	# Cause further refusals: a missing stream and a cursor beyond the head.
	request "$url/v1/streams/tasks/entries"
	page=$(curl --silent "$url/v1/streams/notes/entries?limit=1" | od -An -v -tx1 | tr -d ' \n')
	request "$url/v1/streams/notes/entries?after=118.${page:6:32}.$(printf '0%.0s' {1..64})"

	xdotool key ctrl+3
	shot "refusals$suffix"
	xdotool key ctrl+5
	shot "devices$suffix"
	xdotool key ctrl+6
	sleep 1
	xdotool mousemove --window "$window" 300 298 click 1
	sleep 1
	xdotool mousemove --window "$window" 900 373 click 1 mousemove --window "$window" 400 700
	shot "automations$suffix"
	xdotool key ctrl+8
	shot "settings$suffix"
	xdotool mousemove --window "$window" 310 105 click 1 mousemove --window "$window" 90 600
	shot "network$suffix"
	close_window

	# The folders and the README's first picture get a relay of their own, without the dead letters above.
	data=$scratch/$theme-folders
	open_window
	sync_folders
	mkdir "/srv/backups$suffix"
	"$hearth" recovery create --data "$data" "$scratch/recovery$suffix.txt" >/dev/null
	"$hearth" recovery confirm --data "$data" >/dev/null
	"$hearth" backup --data "$data" --every 1d --incremental "/srv/backups$suffix" >/dev/null
	close_window
	open_window
	write_samples
	publish_samples
	cause_refusals
	key=$laptop write notes 2 400 # the updated app ends the laptop's refused state
	xdotool key ctrl+3
	sleep 2
	xdotool mousemove --window "$window" 1090 107 click 1 mousemove --window "$window" 90 380 # Mark all as seen
	xdotool key ctrl+1 windowsize "$window" 1180 660 # fits the third row of cards
	sleep 4 # the list of active streams lags
	shot "overview$suffix"
	xdotool windowsize "$window" 1180 760
	xdotool key ctrl+7
	shot "backups$suffix"
	xdotool key ctrl+4
	shot "folders$suffix"
	close_window
done
