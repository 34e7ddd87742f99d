#!/usr/bin/env bash
# Usage: package-windows.sh HEADLESS.exe LDFLAGS
# Cross-builds the window program, and packages it with the command-line program and
# bin/manual as an installer and a zip in dist.
set -euo pipefail

name=$(scripts/app-info.sh Name)
version=$(scripts/app-info.sh Version)
numbers=${version%%[-+]*}.0 # Windows versions have four numbers
package=hearth-$version-windows-amd64
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH TZ=UTC CGO_ENABLED=1 GOOS=windows GOARCH=amd64 CC=x86_64-w64-mingw32-gcc

dist=$PWD/dist
scratch=.cache/package-windows
files=$PWD/$scratch/$package
rm -rf "$scratch"
mkdir -p "$files" "$dist"

convert "$(scripts/app-info.sh Icon)" -define icon:auto-resize=256,64,48,32,24,16 "$scratch/hearth.ico"
sed "s/@NAME@/$name/; s/@VERSION@/$version/; s/@NUMBERS@/${numbers//./,}/" packaging/windows/resources.rc >"$scratch/resources.rc"
x86_64-w64-mingw32-windres --include-dir "$scratch" "$scratch/resources.rc" "$scratch/resources.o"

echo "Building the Windows window. The first build takes a few minutes."
go build -tags migrated_fynedo -o "$files/hearth-desktop.exe" \
	-ldflags "$2 -H windowsgui -extldflags $scratch/resources.o" ./app
cp "$1" "$files/hearth.exe"
cp -R bin/manual "$files"
(cd "$files" && find manual | LC_ALL=C sort -r | sed 's|/|\\|g') >"$files/manual-files.txt" # for the installer
sed 's|@MANUAL@/|manual\\|' packaging/README.txt >"$files/README.txt"
cp LICENSE "$files/LICENSE.txt"
packaging/licenses.sh -tags migrated_fynedo ./app >"$files/THIRD-PARTY-LICENSES.txt"
find "$files" -exec touch --date=@"$SOURCE_DATE_EPOCH" {} +

rm -f "$dist"/hearth-*-setup.exe "$dist/$package.zip"
makensis -V2 -WX -DNAME="$name" -DVERSION="$version" -DNUMBERS="$numbers" -DICON="$PWD/$scratch/hearth.ico" \
	-DFILES="$files" -DOUTPUT="$dist/$package-setup.exe" packaging/windows/installer.nsi
(cd "$scratch" && find "$package" -type f ! -name manual-files.txt | LC_ALL=C sort | zip --quiet -X "$dist/$package.zip" -@)

cd "$dist"
sha256sum -- hearth* | tee SHA256SUMS
