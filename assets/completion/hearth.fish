# Completion of hearth for fish. The program answers from its grammar; see app/complete.go.

function __hearth_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~/' "$HOME/" -- $words[1])
    set -e words[1]
    type -q $program; or return
    set -l lines ($program __complete $words "$current" 2>/dev/null)

    set -l flag (string match -r '^--[^=]*=' -- "$current")
    set -l kind $lines[1]
    set -e lines[1]

    # For an unknown command, fish completes paths.
    switch "$kind"
        case files
            complete -C "__hearth_paths $current"
        case dirs
            complete -C "__hearth_paths $current" | string match -- '*/'
        case words
            string join \n -- "$flag"$lines
    end
end

complete -c hearth -f -a '(__hearth_complete)'
