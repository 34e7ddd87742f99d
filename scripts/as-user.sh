#!/usr/bin/env bash
# Usage: as-user.sh COMMAND...
# Runs the command in this clone as an ordinary user with an empty home folder. It needs root.
#
# The clone and Go's caches may lie where only root can enter. So a private mount namespace shows them
# in that home, as the user's own. Nothing is compiled or downloaded twice, and no owner changes on the disk.
set -euo pipefail

user=64001 # unused, so that no other process can enter the namespace

if ((EUID != 0)); then
	echo "Cannot run $1 as another user: that needs root." >&2
	exit 1
fi

# The script runs itself again in the namespace. Outside it, the home stays empty.
if [[ $1 != --home ]]; then
	go build -o .cache/bin/ ./scripts/internal/idmount
	home=$(mktemp -d -p /tmp)
	trap 'rmdir "$home"' EXIT
	unshare --mount "$0" --home "$home" "$@"
	exit
fi
home=$2
shift 2

# share SOURCE NAME shows a folder as NAME in the home.
share() {
	mkdir "$home/$2"
	.cache/bin/idmount $user "$1" "$home/$2"
}

mount -t tmpfs -o "uid=$user,gid=$user,mode=700" home "$home"
share "$PWD" clone
share "$(go env GOCACHE)" go-build
share "$(go env GOMODCACHE)" go-mod

# The user gets the settings of "go env -w", but none of root's folders.
if [[ -f $(go env GOENV) ]]; then
	install -o $user "$(go env GOENV)" "$home/go-env"
fi
unset TMPDIR "${!XDG_@}"
export HOME=$home USER=user LOGNAME=user
export GOENV=$home/go-env GOPATH=$home/go GOCACHE=$home/go-build GOMODCACHE=$home/go-mod

cd "$home/clone"
exec setpriv --reuid=$user --regid=$user --clear-groups "$@"
