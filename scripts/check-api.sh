#!/usr/bin/env bash
# Usage: check-api.sh COMMIT
# Checks that the working tree keeps the Go names in api.txt compatible with the released COMMIT.
# The incompatible changes must be exactly the breaks that api.txt lists.
set -euo pipefail
export LC_ALL=C

commit=$1
list=scripts/api.txt
names=$(sed -E '/^(#|break |$)/d' "$list")
packages=$(cut -d . -f 1 <<<"$names" | sort -u)

scripts/go-tool.sh golang.org/x/exp/cmd/apidiff v0.0.0-20261211212107-2c960c75c82f
apidiff=$PWD/.cache/bin/apidiff

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/source"
git archive "$commit" | tar -x -C "$work/source"

# keep_covered copies the changes that concern a listed name. A change reads "relay.(*Relay).Serve: removed".
keep_covered() {
	local change subject name
	while read -r change; do
		subject=${change%%[:,]*}
		subject=${subject//[(*)]/}

		while read -r name; do
			# shellcheck disable=SC2053 # the name is a pattern
			if [[ $subject == $name ]]; then
				echo "$change"
				break
			fi
		done <<<"$names"
	done
}

# apidiff exits with 0 even when it finds changes.
for package in $packages; do
	(cd "$work/source" && "$apidiff" -w "$work/api" "hearth/$package")
	"$apidiff" -incompatible "$work/api" "hearth/$package" | sed -E "s|^(- )?|$package.|" >>"$work/changes"
done

keep_covered <"$work/changes" | sort -u >"$work/found"
sed -n 's/^break //p' "$list" | sort -u >"$work/listed"

unlisted=$(comm -23 "$work/found" "$work/listed")
if [[ -n $unlisted ]]; then
	printf 'These changes break apps that were written for %s:\n%s\n' "$commit" "$unlisted" >&2
	echo "Undo them, or list each as a break in $list and give its upgrade step in the changelog." >&2
	exit 1
fi

stale=$(comm -13 "$work/found" "$work/listed")
if [[ -n $stale ]]; then
	printf 'These breaks match no change since %s. Delete them from %s:\n%s\n' "$commit" "$list" "$stale" >&2
	exit 1
fi

echo "The Go API has no unlisted break since $commit."
