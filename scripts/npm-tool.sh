#!/usr/bin/env bash
# Usage: npm-tool.sh PACKAGE VERSION [ADDON]
# Prints the node_modules directory of an npm package for the tests. It is installed once,
# in the user's cache. Only ADDON runs its install script, which compiles it.
set -euo pipefail

package=$1 version=$2 addon=${3:-}
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/hearth-build/$package-$version-node-$(node --version)

if [[ ! -e $prefix/installed ]]; then
	echo "Installing $package $version" >&2
	mkdir -p "$prefix"
	npm install --prefix "$prefix" --ignore-scripts --no-audit --no-fund --loglevel error "$package@$version" >&2

	if [[ -n $addon ]]; then
		# Node's own headers spare a download.
		node=$(node --print 'path.resolve(process.execPath, "../..")')
		[[ ! -d $node/include/node ]] || export npm_config_nodedir=$node
		npm_config_build_from_source=true npm rebuild --prefix "$prefix" "$addon" >&2
	fi
	touch "$prefix/installed"
fi
echo "$prefix/node_modules"
