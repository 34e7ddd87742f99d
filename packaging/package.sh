#!/usr/bin/env bash
# Usage: package.sh VERSION OS/ARCH...
# Packages the programs and the manual in bin into dist: the desktop program, and the headless
# program for each OS/ARCH. Each gets an archive, and for Linux also a Debian package.
# The output is reproducible.
set -euo pipefail
umask 022

version=$1
shift
architecture=$(go env GOARCH)
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) # dpkg-deb reads it as well
day=$(date --utc --date=@"$SOURCE_DATE_EPOCH" +%Y-%m-%d)
export SOURCE_DATE_EPOCH DPKG_DEB_THREADS_MAX=1 TZ=UTC # compressed output depends on the thread count

dist=$PWD/dist
mkdir -p "$dist"
rm -f "$dist"/hearth{_*.deb,-headless_*.deb,-*.tar.*,-*-headless-*.zip} # other targets write here too
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# copy MODE FILE TARGET copies a file and creates missing folders.
copy() { install -D --mode="$1" "$2" "$3"; }

# add_docs FOLDER MANUAL LICENSES adds the licenses, and a README that names the manual's folder.
add_docs() {
	sed "s|@MANUAL@|$2|" packaging/README.txt >"$1/README.txt"
	copy 644 LICENSE "$1/LICENSE"
	copy 644 "$3" "$1/THIRD-PARTY-LICENSES"
}

# desktop FOLDER installs Hearth in FOLDER/usr, with icons and AppStream data.
desktop() {
	local share=$1/usr/share size icon
	DESTDIR=$1 PREFIX=/usr scripts/install.sh desktop bin/hearth bin/manual >/dev/null
	desktop-file-validate "$share/applications/hearth.desktop"

	copy 644 assets/hearth.metainfo.xml "$share/metainfo/hearth.metainfo.xml"
	sed -i "s/@VERSION@/$version/; s/@DATE@/$day/" "$share/metainfo/hearth.metainfo.xml"
	appstreamcli validate --no-net "$share/metainfo/hearth.metainfo.xml"

	for size in 16 22 24 32 48 64 128 256 512; do
		icon=$share/icons/hicolor/${size}x$size/apps/hearth.png
		mkdir -p "${icon%/*}"
		rsvg-convert --width "$size" --height "$size" --output "$icon" assets/icon.svg
	done
}

# archive FOLDER EXTENSION archives a subfolder of $scratch.
archive() {
	local target=$dist/$1.$2
	# shellcheck disable=SC2054 # the comma belongs to the mode
	local tar=(tar --create --directory "$scratch" --sort=name --owner=0 --group=0 --numeric-owner
		--mode=u+rw,go=rX --mtime=@"$SOURCE_DATE_EPOCH" "$1")
	case $2 in
	tar.xz) "${tar[@]}" | xz --threads=1 -9 >"$target" ;;
	tar.gz) "${tar[@]}" | gzip --no-name -9 >"$target" ;;
	zip)
		find "$scratch/$1" -exec touch --date=@"$SOURCE_DATE_EPOCH" {} +
		(cd "$scratch" && find "$1" | LC_ALL=C sort | zip --quiet -X -9 "$target" -@)
		;;
	esac
}

# debian FOLDER CONTROL GOARCH LICENSES makes a package of the folder, which holds usr.
debian() {
	local root=$1 control=$2 arch=$3 licenses=$4 doc libc='' script
	[[ $arch != arm ]] || arch=armhf
	doc=$root/usr/share/doc/$(sed -n 's/^Package: //p' "$control")
	copy 644 LICENSE "$doc/copyright"
	sed 's|@MANUAL@|/usr/share/doc/hearth/manual|' packaging/README.txt >"$doc/README"
	copy 644 CHANGELOG.md "$doc/changelog"
	copy 644 "$licenses" "$doc/THIRD-PARTY-LICENSES"
	gzip --no-name -9 "$doc/changelog" "$doc/THIRD-PARTY-LICENSES"
	rm "$root/usr/share/doc/hearth/manual-files.txt" # dpkg has its own list
	mv "$root"/usr/share/zsh/{site-functions,vendor-completions} # Debian's zsh looks there

	mkdir "$root/DEBIAN"
	(cd "$root" && find usr -type f | LC_ALL=C sort | xargs md5sum >DEBIAN/md5sums)
	# Require the newest glibc symbol version that the program uses.
	if grep --quiet @LIBC@ "$control"; then
		libc=$(objdump --dynamic-syms "$root/usr/bin/hearth" | grep --only-matching 'GLIBC_[0-9.]*' | sort --version-sort --unique | tail -1)
	fi
	sed "s/@VERSION@/$version+git$SOURCE_DATE_EPOCH/; s/@ARCHITECTURE@/$arch/; s/@LIBC@/${libc#GLIBC_}/
		s/@MAINTAINER@/$(git log -1 --format='%an <%ae>')/; s/@SIZE@/$(du --summarize --apparent-size "$root/usr" | cut -f1)/" \
		"$control" >"$root/DEBIAN/control"
	for script in postinst prerm postrm; do copy 755 "packaging/$script" "$root/DEBIAN/$script"; done
	chmod -R go=rX,u+rw "$root"
	# Ubuntu's default is zstd, which dpkg cannot read before Debian 12.
	dpkg-deb -Zxz --root-owner-group --build "$root" "$dist" >/dev/null
}

packaging/licenses.sh -tags x11,migrated_fynedo ./app >"$scratch/licenses"

name=hearth-$version-linux-$architecture
desktop "$scratch/deb"
cp -R "$scratch/deb/usr" "$scratch/$name"
add_docs "$scratch/$name" share/doc/hearth/manual "$scratch/licenses"
archive "$name" tar.xz
debian "$scratch/deb" packaging/control "$architecture" "$scratch/licenses"

for target; do
	system=${target%/*} arch=${target#*/} extension=tar.gz exe=''
	name=hearth-$version-headless-$system-$arch
	case $system in
	windows) extension=zip exe=.exe ;;
	linux)
		copy 644 assets/systemd/system/hearth.service "$scratch/$name/hearth.service"
		copy 644 assets/systemd/user/hearth-link.service "$scratch/$name/hearth-link.service"
		copy 644 assets/systemd/user/hearth-sync.service "$scratch/$name/hearth-sync.service"
		;;
	esac
	copy 755 "bin/hearth-$system-$arch$exe" "$scratch/$name/hearth$exe"
	cp -R bin/manual "$scratch/$name"
	[[ $system == windows ]] || cp -R assets/completion "$scratch/$name"
	CGO_ENABLED=0 GOOS=$system GOARCH=$arch packaging/licenses.sh -tags headless ./app >"$scratch/$name.licenses"
	add_docs "$scratch/$name" manual "$scratch/$name.licenses"
	archive "$name" "$extension"

	if [[ $system == linux ]]; then
		DESTDIR=$scratch/deb-$arch PREFIX=/usr scripts/install.sh headless "bin/hearth-linux-$arch" bin/manual >/dev/null
		debian "$scratch/deb-$arch" packaging/control-headless "$arch" "$scratch/$name.licenses"
	fi
done

cd "$dist"
sha256sum -- hearth* >SHA256SUMS
cat SHA256SUMS
