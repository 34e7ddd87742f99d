package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestCommandsAndFlags(t *testing.T) {
	released, current := programs(t)
	options := regexp.MustCompile(`(?m)^ {6}--[a-z\[\]-]+|\$HEARTH_\w+`)
	for command := range strings.SplitSeq("window,serve,streams,publish,follow,mcp,status,verify,"+
		"backup,restore,export,import,find,version,types list,types show,types add,types drop,"+
		"rules apply,rules list,rules show,rules test,rules explain,rules on,rules off,"+
		"rules archive,rules replay,rules letters,rules acknowledge,runs list,runs show,"+
		"runs retry,runs skip,runs cancel,schedules apply,schedules list,schedules drop", ",") {
		args := append(strings.Fields(command), "--help")
		got := options.FindAllString(current.run(t, args...), -1)
		for _, option := range options.FindAllString(released.run(t, args...), -1) {
			if !slices.Contains(got, option) {
				t.Errorf("hearth %s lost %s", command, strings.TrimSpace(option))
			}
		}
	}
}

func TestJSONOutput(t *testing.T) {
	released, current := programs(t)
	released.populate(t)
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	compareCommands := func(commands ...string) {
		t.Helper()
		for _, command := range commands {
			args := append(strings.Fields(command), "--json")
			compareJSON(t, command, released.run(t, args...), current.run(t, args...))
		}
	}
	offline := []string{"streams", "streams notes", "streams house", "verify", "backup"}
	compareCommands(offline...)

	released.serve(t)
	current.serve(t)
	run := regexp.MustCompile(`fir_\w+`).FindString(released.run(t, "runs", "list", "--json"))
	compareCommands(offline...)
	const notes, house = "?space=default&name=notes", "?space=default&name=house"
	for _, route := range []string{
		"overview", "streams", "stream" + notes, "entries" + notes, "epochs" + notes,
		"events" + house, "refusals", "backups", "settings", "rules", "runs" + house,
		"run" + house + "&id=" + run, "deadletters", "schedules",
	} {
		route = "/admin/" + route
		compareJSON(t, route, released.get(t, route), current.get(t, route))
	}
	compareCommands("status", "types list", "rules list", "rules show door", "rules show door --history",
		"rules test testdata/rules.yaml", "rules explain door 4", "rules letters",
		"rules apply testdata/rules.yaml", "runs list", "runs show "+run, "schedules list",
		`publish house {"type":"light.on"} --id light-1`)
}

// variable matches the paths of values that are compared by type only: sentences for
// people and values that differ between two processes.
var variable = regexp.MustCompile(`\.(told|message|error|backed_up|disk_used|took_ns|started|checked|pid|urls\[0\]|(backup_)?folder(\.value)?|\w*free\w*|\w+_bytes)$` +
	`|^(/admin/)?backup.*\.(name|file|path|made|bytes|last)$`)

// unordered matches the paths of lists that are sets.
var unordered = regexp.MustCompile(`^/admin/events.*\]\.(types|actors)$`)

// compareJSON checks that a sequence of JSON values contains everything that the release
// printed. Objects may have gained members.
func compareJSON(t *testing.T, name, released, current string) {
	t.Helper()
	decode := func(text string) (values []any) {
		for d := json.NewDecoder(strings.NewReader(text)); d.More(); {
			var value any
			check(t, d.Decode(&value))
			values = append(values, value)
		}
		return values
	}
	compareValue(t, name, decode(released), decode(current))
}

func compareValue(t *testing.T, path string, want, got any) {
	t.Helper()
	if reflect.TypeOf(got) != reflect.TypeOf(want) {
		t.Errorf("%s = %#v, want %#v", path, got, want)
		return
	}
	switch want := want.(type) {
	case map[string]any:
		for key, value := range want {
			if member, ok := got.(map[string]any)[key]; ok {
				compareValue(t, path+"."+key, value, member)
			} else {
				t.Errorf("%s.%s is missing", path, key)
			}
		}
	case []any:
		list := got.([]any)
		if len(list) != len(want) {
			t.Errorf("%s = %v, want %v", path, list, want)
			return
		}
		if unordered.MatchString(path) {
			byText := func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
			slices.SortFunc(want, byText)
			slices.SortFunc(list, byText)
		}
		for i := range want {
			compareValue(t, fmt.Sprintf("%s[%d]", path, i), want[i], list[i])
		}
	default:
		if got != want && !variable.MatchString(path) {
			t.Errorf("%s = %#v, want %#v", path, got, want)
		}
	}
}
