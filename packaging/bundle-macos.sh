#!/usr/bin/env bash
# Usage: bundle-macos.sh PROGRAM MANUAL BUNDLE
# Creates a macOS application bundle. On a Mac, it also signs the bundle ad hoc, because macOS
# ties the local network permission to the signature. Works with macOS's bash 3.2.
# That signature is enough on the Mac that built the bundle. To offer a download, sign and notarize it.
set -euo pipefail

contents=$3/Contents
rm -rf "$contents"
mkdir -p "$contents/MacOS" "$contents/Resources"
install -m 755 "$1" "$contents/MacOS/hearth"
sed "s/@NAME@/$(scripts/app-info.sh Name)/; s/@VERSION@/$(scripts/app-info.sh Version)/; s/@ID@/$(scripts/app-info.sh ID)/" \
	packaging/macos/Info.plist >"$contents/Info.plist"
cp -R LICENSE assets/completion "$contents/Resources"
cp -R "$2" "$contents/Resources/manual"
GOOS=darwin CGO_ENABLED=1 packaging/licenses.sh -tags migrated_fynedo ./app >"$contents/Resources/THIRD-PARTY-LICENSES"

# header TYPE LENGTH writes an ICNS header. The length is big-endian and includes the header.
header() { printf '%s%b' "$1" "$(printf '%08x' "$2" | sed 's/../\\x&/g')"; }

icon=$(scripts/app-info.sh Icon)
size=$(wc -c <"$icon")
{
	header icns $((size + 16))
	header ic09 $((size + 8)) # a PNG of 512×512
	cat "$icon"
} >"$contents/Resources/hearth.icns"

if [[ $OSTYPE == darwin* ]]; then
	# codesign refuses the Finder's extended attributes. iCloud Drive can add them again at any time.
	xattr -cr "$3"
	if ! codesign --force --sign - "$3" || ! codesign --verify --strict "$3"; then
		echo "Cannot sign $3. If iCloud syncs this folder, as it may Desktop and Documents," >&2
		echo "move the clone to another place, such as ~/hearth, and try again." >&2
		exit 1
	fi
fi
