#!/usr/bin/env bash
# Usage: buckets.sh [-mb N] [-rounds N] [-only files|events] HEARTH WEED SCRATCH_DIR
# Benchmarks off-site backups beside restic, and content in a bucket beside the
# local store. bench/README.md describes the method. Run it under confine.sh.
set -euo pipefail
export LC_ALL=C

fail() {
	echo "bench-buckets: $1" >&2
	exit 1
}

mb=1000 rounds=3 only=""
while (($# > 3)); do
	case $1 in
	-mb) mb=$2 ;;
	-rounds) rounds=$2 ;;
	-only) only=$2 ;;
	*) fail "unknown flag $1: use -mb, -rounds or -only" ;;
	esac
	shift 2
done
[[ $mb =~ ^[1-9][0-9]{1,4}$ && $rounds =~ ^[1-9][0-9]?$ ]] || fail "-mb takes 10 to 99999, and -rounds 1 to 99"
[[ $only =~ ^(files|events|)$ ]] || fail "-only takes files or events"
[[ $# == 3 && -x $1 && -x $2 ]] || fail "expected the programs hearth and weed, and a folder; install micromamba, or set HEARTH_WEED"
[[ $(ip -oneline link show up | wc -l) == 1 ]] || fail 'this network namespace has more than loopback; use "make bench-buckets"'

hearth=$(realpath "$1") weed=$(realpath "$2") scripts=$(realpath "$(dirname "$0")/../scripts")
scratch=$(mktemp --directory "$(realpath "$3")/buckets-XXXXXX")
cd "$scratch"

unset "${!AWS_@}" "${!HEARTH_@}" "${!RESTIC_@}"
export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=benchmark AWS_ENDPOINT_URL=http://127.0.0.1:9000 HEARTH_KEYRING=off
export RESTIC_REPOSITORY=s3:$AWS_ENDPOINT_URL/bench/restic RESTIC_PASSWORD=benchmark RESTIC_CACHE_DIR=cache RESTIC_COMPRESSION=off

declare -A port=([local]=2451 [bucket]=2452 [readings]=2453 [noise]=2454) pid=()

# random FILE BYTES writes an old file, because Hearth would wait for a large new one.
random() {
	head --bytes "$2" /dev/urandom >"$1"
	touch --date '1 hour ago' "$1"
}

# timed STEP SIDE COMMAND... records the seconds until the command's files are on disk, and its
# peak memory in KiB. If $relay names a relay, that one's peak is added.
timed() {
	local result=../times/$1-$2 output=$2.out proc=${relay:+/proc/${pid[$relay]}} start end kib=0
	shift 2
	sync --file-system .
	[[ -z $proc ]] || echo 5 >"$proc/clear_refs" # resets the peak

	start=$EPOCHREALTIME
	command time --format %M --output peak "$@" >"$output"
	sync --file-system .
	end=$EPOCHREALTIME

	[[ -z $proc ]] || kib=$(awk '/^VmHWM/ { print $2 }' "$proc/status")
	awk "{ print $end - $start, \$1 + $kib }" peak >>"$result"
}

# sync_folder STEP STORE FOLDER syncs a computer of its own with the relay of that store.
sync_folder() {
	relay=$2 timed "$1" "$2" "$hearth" sync "$3" --once --stream bench --passphrase-file ../passphrase \
		--data "$3-data" --relay "http://127.0.0.1:${port[$2]}"
}

# back_up STEP RELAY FLAG... backs up a relay with both programs.
back_up() {
	local program
	for program in "${programs[@]}"; do
		case $program in
		hearth) relay=$2 timed "$1" hearth "$hearth" backup "s3://bench/hearth-$2" --data "$2" --json "${@:3}" ;;
		restic) timed "$1" restic restic backup "$2" ;;
		esac
	done
}

start_servers() {
	"$scripts/seaweedfs.sh" "$weed" seaweedfs 9000 2>seaweedfs.log >&2 &
	pid[seaweedfs]=$!
	timeout 2m sh -c 'until ss -Hltn sport = 9000 | grep -q .; do sleep 0.2; done' || fail "SeaweedFS did not start: $(tail seaweedfs.log)"
	restic init >/dev/null # creates the bucket

	mkdir "${!port[@]}"
	echo '{"blob_store": "s3://bench/content"}' >bucket/settings.json
	for store in "${!port[@]}"; do
		"$hearth" serve --data "$store" --listen "127.0.0.1:${port[$store]}" --log-level error >/dev/null &
		pid[$store]=$!
	done
	sleep 12 # a relay verifies itself after ten seconds
}

stop_servers() {
	kill -KILL "${pid[@]}" || true # one may have failed
	wait
	pid=()
} 2>/dev/null

measure_content() {
	for store in "${stores[@]}"; do
		cp --archive --link ../library "$store-sender"
		sync_folder sync "$store" "$store-sender"
	done
	for store in "${stores[@]}"; do
		mkdir "$store-receiver"
		sync_folder join "$store" "$store-receiver"
		diff --recursive --brief --exclude='.*' ../library "$store-receiver"
	done
	[[ ! -e bucket/blobs ]] || fail "the relay did not use its bucket"
}

measure_backups() {
	back_up first local --recipient "$recipient"
	back_up unchanged local
	timed open restic restic cat config

	random local-sender/new $((mb * 10000))
	sync_folder untimed local local-sender
	back_up changed local

	for program in "${programs[@]}"; do
		case $program in
		hearth) timed restore hearth "$hearth" restore s3://bench/hearth-local --recovery-file ../key.txt --data hearth/local ;;
		restic) timed restore restic restic restore latest --target restic ;;
		esac
		diff --recursive --brief --exclude=tmp --exclude=hearth-blobs local/blobs "$program/local/blobs"
		"$hearth" verify --data "$program/local" >/dev/null
	done
}

# measure_events KIND fills the relay of that name with the events in the file of that name.
measure_events() {
	"$hearth" publish events - --data "$1" <"../$1" >/dev/null
	back_up "$1-first" "$1" --recipient "$recipient"
	"$hearth" publish events '{"type": "bench"}' --data "$1" >/dev/null
	back_up "$1" "$1"
	grep --only-matching --perl-regexp '"bytes": ?\K\d+' hearth.out | sed -n 1p >"../times/$1-bytes"

	for program in "${programs[@]}"; do
		case $program in
		hearth) timed "$1-restore" hearth "$hearth" restore "s3://bench/hearth-$1" --recovery-file ../key.txt --data "hearth/$1" ;;
		restic) timed "$1-restore" restic restic restore latest --target restic ;;
		esac
	done
}

# batches groups the events on its input by 100.
batches() { awk '{ printf "%s{\"event\": %s}%s", NR % 100 == 1 ? "{\"events\": [" : ",", $0, NR % 100 ? "" : "]}\n" }'; }

# median STEP-SIDE prints the median of the seconds.
median() { sort --general-numeric-sort "times/$1" | awk -v n="$rounds" 'NR == int(n / 2) + 1 { print $1 }'; }

# row LABEL STEP BASELINE SIDE
row() {
	awk -v label="$1" -v a="$(median "$2-$3")" -v b="$(median "$2-$4")" '
		FNR == 1 { side++ }
		{ all[side] = all[side] sprintf(" %.2f", $1); if ($2 > peak[side]) peak[side] = $2 }
		END {
			printf "| %s | %.2f s | %.2f s | %.2f × | %d; %d MiB |%s;%s |\n",
				label, a, b, a / b, peak[1] / 1024, peak[2] / 1024, all[1], all[2]
		}' "times/$2-$3" "times/$2-$4"
}

heading() { printf '\n| Work | %s | %s | Speed | Peak memory | Rounds |\n|---|---:|---:|---:|---:|---|\n' "$@"; }

trap 'stop_servers; rm -rf "$scratch"' EXIT
mkdir library times
echo correct horse battery staple >passphrase
age-keygen -o key.txt 2>/dev/null
recipient=$(age-keygen -y key.txt)

if [[ $only != events ]]; then
	for ((i = 0; i < mb / 5; i++)); do random library/photo$i 3000000; done
	for i in 1 2; do random library/video$i $((mb * 200000)); done
fi

# Each kind of events has a fifth of the library's size. A reading takes 275 bytes with its envelope.
if [[ $only != files ]]; then
	count=$((mb * 200000 / 275))
	seq $((count - count % 100)) |
		awk '{ printf "{\"type\": \"reading\", \"sensor\": \"room%d\", \"celsius\": %.1f}\n", NR % 8, 18 + 6 * rand() }' | batches >readings
	head --bytes $((mb * 150000)) /dev/urandom | base64 --wrap 1000 | sed 's/.*/{"type": "bench", "text": "&"}/' | batches >noise
fi

for ((round = 1; round <= rounds; round++)); do
	echo "Round $round of $rounds" >&2
	programs=(restic hearth) stores=(local bucket)
	((round % 2)) || programs=(hearth restic) stores=(bucket local)

	mkdir round
	cd round
	start_servers
	if [[ $only != events ]]; then
		measure_content
		measure_backups
	fi
	if [[ $only != files ]]; then
		measure_events readings
		measure_events noise
	fi
	stop_servers
	cd ..
	rm -rf round
done

if [[ $only != files ]]; then
	heading restic Hearth
	for kind in readings noise; do
		row "first backup, $((mb / 5)) MB of $kind" $kind-first restic hearth
		row "second backup: $(numfmt --to=si --format='%.1f' --suffix=B <times/$kind-bytes) uploaded" $kind restic hearth
		row "restore" $kind-restore restic hearth
	done
fi
[[ $only != events ]] || exit 0

heading restic Hearth
row "first backup of $mb MB" first restic hearth
row "second backup, unchanged" unchanged restic hearth
row "second backup, 1 % new" changed restic hearth
row "restore" restore restic hearth
printf "\nEach of restic's times includes %.2f s to open its repository.\n" "$(median open-restic)"

heading "Local store" Bucket
row "first sync of $mb MB" sync local bucket
row "join" join local bucket
