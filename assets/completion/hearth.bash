# shellcheck shell=bash
# Completion of hearth for bash. The program answers from its grammar; see app/complete.go.

_hearth() {
	local line=${COMP_LINE:0:COMP_POINT} words=() word='' part kind i

	# Bash also splits at = and :, so join the parts that no space separates.
	for ((i = 0; i <= COMP_CWORD; i++)); do
		if [[ $line == [[:space:]]* ]]; then
			((i == 0)) || words+=("$word")
			word=''
			line=${line#"${line%%[![:space:]]*}"}
		fi
		part=${line:0:${#COMP_WORDS[i]}}
		word+=$part
		line=${line:${#part}}
	done
	words+=("$word")

	COMPREPLY=()
	{
		read -r kind
		while IFS=$'\t' read -r word _; do COMPREPLY+=("$word"); done
	} < <("${1/#\~\//$HOME/}" __complete "${words[@]:1}" 2>/dev/null)

	# Bash 3 has no compopt, and always falls back to files.
	case $kind in
	words) compopt +o default ;;
	dirs) compopt +o default -o dirnames ;;
	esac 2>/dev/null
	return 0
}

complete -o default -F _hearth hearth
