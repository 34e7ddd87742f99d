#!/usr/bin/env bash
# Usage: confine.sh COMMAND...
# Runs the command as root in new user, mount, PID, cgroup and network namespaces.
# Its mounts and processes end with it. Only file changes affect the host.
set -euo pipefail
umask 022 # other users must be able to read the cgroup

if ((EUID != 0)); then
	exec sudo "$0" "$@"
fi

# A cgroup delegated to the command.
hierarchy=$(findmnt --first-only --noheadings --output TARGET --types cgroup2)
group=$hierarchy$(sed -n 's/^0:://p' /proc/self/cgroup)/confined-$$
mkdir "$group"

# The namespace maps the host's user IDs but is owned by an unused one, so that
# other processes cannot exhaust its per-user limits, such as inotify instances.
owner=64000
exec 3< <(exec setpriv --reuid=$owner --regid=$owner --clear-groups unshare --user sh -c 'echo; exec sleep infinity')
holder=$!
end() {
	kill "$holder" 2>/dev/null || true
	# A process leaves its group a moment after it has ended.
	for _ in {1..50}; do
		find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || true
		[[ -d $group ]] || break
		sleep 0.1
	done
}
trap end EXIT
read -r _ <&3
echo '0 0 65536' >"/proc/$holder/uid_map"
echo '0 0 65536' >"/proc/$holder/gid_map"

# Named network namespaces get a private directory, because their names contain process IDs,
# which repeat between PID namespaces. The last shell stays as process 1 and reaps orphans.
# shellcheck disable=SC2016 # the inner shell expands it
nsenter --user --target "$holder" --setuid 0 --setgid 0 \
	sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$group" \
	unshare --mount --pid --fork --kill-child --cgroup --ipc --uts --net --mount-proc \
	sh -ec 'ip link set lo up; mkdir -p /run/netns; mount -t tmpfs netns /run/netns; "$@"; exit' sh "$@" 3<&-
