#!/usr/bin/env bash
# Usage: install.sh desktop|headless PROGRAM MANUAL
#        install.sh remove
# Installs or removes the program, its manual, shell completion, systemd units and, for a
# desktop, its menu entry under $DESTDIR$PREFIX. Data folders are never touched.
set -euo pipefail

# Not every shell expands the tilde in "make PREFIX=~/dir".
case ${PREFIX:?must not be empty} in
/*) prefix=$PREFIX ;;
\~ | \~/*) prefix=$HOME${PREFIX#\~} ;;
*) prefix=$PWD/$PREFIX ;;
esac
prefix=${prefix%/}
if [[ $prefix == *[\"\\\$\`%[:cntrl:]]* ]]; then
	echo "PREFIX must not contain \", \\, \$, \` or %, which menu entries and systemd units interpret." >&2
	exit 1
fi
root=${DESTDIR:-}$prefix

# systemd and desktops search only the standard prefixes for a program.
case $prefix in
/usr | /usr/local) command=hearth user_units=lib/systemd/user ;;
*) command=\"$prefix/bin/hearth\" user_units=share/systemd/user ;;
esac

# Each item is SOURCE:TARGET.
units=(assets/systemd/system/hearth.service:lib/systemd/system/hearth.service
	"assets/systemd/user/hearth.service:$user_units/hearth.service"
	"assets/systemd/user/hearth-link.service:$user_units/hearth-link.service"
	"assets/systemd/user/hearth-sync.service:$user_units/hearth-sync.service")
menu=(assets/hearth.desktop:share/applications/hearth.desktop
	assets/icon.svg:share/icons/hicolor/scalable/apps/hearth.svg)
completions=(assets/completion/hearth.bash:share/bash-completion/completions/hearth
	assets/completion/_hearth:share/zsh/site-functions/_hearth
	assets/completion/hearth.fish:share/fish/vendor_completions.d/hearth.fish)

manual=$root/share/doc/hearth/manual
manifest=$manual-files.txt # lists each folder after its content

# install_text SOURCE TARGET copies a text file and points its Exec lines at the program.
install_text() {
	local line
	mkdir -p "${2%/*}"
	while IFS= read -r line || [[ -n $line ]]; do
		[[ $line != Exec*=hearth* ]] || line=${line%%=*}=$command${line#*=hearth}
		printf '%s\n' "$line"
	done <"$1" >"$2"
}

# remove_manual removes the files of the installed manual, which another release may have written.
remove_manual() {
	local path
	[[ -f $manifest ]] || return 0
	while IFS= read -r path; do
		if [[ -d $manual/$path ]]; then
			rmdir "$manual/$path" 2>/dev/null || true
		else
			rm -f "$manual/$path"
		fi
	done <"$manifest"
	rm "$manifest"
	rmdir "$manual" "${manual%/*}" 2>/dev/null || true
}

# install_manual SOURCE replaces the manual.
install_manual() {
	remove_manual
	mkdir -p "$manual"
	(cd "$1" && find . -mindepth 1 | LC_ALL=C sort -r) >"$manifest"
	cp -R "$1/." "$manual"
}

files=("${completions[@]}")
if [[ $OSTYPE == linux* ]]; then
	files+=("${units[@]}")
	[[ $1 == headless ]] || files+=("${menu[@]}")
fi

if [[ $1 == remove ]]; then
	if [[ ! -e $root/bin/hearth ]]; then
		echo "Hearth is not installed in $root. If it is elsewhere, pass the PREFIX that you installed with."
		exit
	fi
	remove_manual
	for file in "${files[@]}" :bin/hearth; do rm -f "$root/${file#*:}"; done
	echo "Removed Hearth from $root. Your data is kept."
	exit
fi

umask 022
if ! mkdir -p "$root/bin" || [[ ! -w $root/bin ]]; then
	echo "Cannot write to $root/bin. Choose another PREFIX, such as ~/.local, or run as root." >&2
	exit 1
fi
install -m 755 "$2" "$root/bin/hearth"
for file in "${files[@]}"; do install_text "${file%:*}" "$root/${file#*:}"; done
install_manual "$3"
echo "Installed $root/bin/hearth"
echo "The manual is $manual/index.html"
[[ -n ${DESTDIR:-} || :$PATH: == *":$prefix/bin:"* ]] || echo "To run it as hearth, add $prefix/bin to your PATH."
