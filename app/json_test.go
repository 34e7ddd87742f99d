package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode"

	"github.com/alecthomas/kong"
	"github.com/rogpeppe/go-internal/testscript"

	"hearth/app/internal/apptest"
	"hearth/app/internal/commands/devicescmd"
	"hearth/app/internal/commands/statuscmd"
	"hearth/relay/admin"
)

var updateShapes = flag.Bool("update-shapes", false, "record the keys and types of --json; only for a release")

// shapesFile has the shapes of the newest release. Each line has a name, a path, and the types at that path.
const shapesFile = "testdata/json/shapes.txt"

// shapesMu guards shapesFile.
var shapesMu sync.Mutex

// A shape holds the types at each path of some JSON values. The elements of an array share a path.
type shape map[string][]string

func (s shape) add(path string, value any) {
	kind := "null"
	switch value := value.(type) {
	case bool:
		kind = "boolean"
	case float64:
		kind = "number"
	case string:
		kind = "string"
		if strings.HasPrefix(value, "0001-01-01T") {
			kind = "zero-time"
		}
	case []any:
		kind = "array"
		for _, element := range value {
			s.add(path+"[]", element)
		}
	case map[string]any:
		kind = "object"
		for key, member := range value {
			s.add(path+"."+key, member)
		}
	}

	if !slices.Contains(s[path], kind) {
		s[path] = append(s[path], kind)
		slices.Sort(s[path])
	}
	if isEmpty(value) {
		s[path+emptyMark] = []string{"empty"}
	}
}

// emptyMark ends the path of a value that omitempty would omit.
const emptyMark = "?"

func isEmpty(value any) bool {
	list, isList := value.([]any)
	return isList && len(list) == 0 || value == false || value == "" || value == 0.0
}

func readShapes() (map[string]shape, error) {
	data, err := os.ReadFile(shapesFile)
	shapes := make(map[string]shape)
	for line := range strings.Lines(string(data)) {
		fields := strings.Fields(line)
		if shapes[fields[0]] == nil {
			shapes[fields[0]] = make(shape)
		}
		shapes[fields[0]][fields[1]] = fields[2:]
	}
	return shapes, err
}

func writeShapes(shapes map[string]shape) error {
	var lines []string
	for name, s := range shapes {
		for path, kinds := range s {
			if !strings.HasSuffix(path, emptyMark) {
				lines = append(lines, fmt.Sprintln(name, path, strings.Join(kinds, " ")))
			}
		}
	}
	slices.Sort(lines)
	return os.WriteFile(shapesFile, []byte(strings.Join(lines, "")), 0o600)
}

// checkShape compares a command's output with the release's. The name has the form COMMAND/CASE.
func checkShape(name, output string) error {
	got := make(shape)
	for decoder := json.NewDecoder(strings.NewReader(output)); decoder.More(); {
		var value any
		if err := decoder.Decode(&value); err != nil {
			return err
		}
		got.add("$", value)
	}
	if len(got) == 0 {
		return fmt.Errorf("%s printed no JSON", name)
	}

	shapesMu.Lock()
	defer shapesMu.Unlock()
	shapes, err := readShapes()
	if err != nil {
		return err
	}
	if *updateShapes {
		shapes[name] = got
		return writeShapes(shapes)
	}
	if shapes[name] == nil {
		return fmt.Errorf("%s lacks %s; run this script with -update-shapes", shapesFile, name)
	}

	if changes := shapeChanges(shapes, name, got); len(changes) > 0 {
		return fmt.Errorf("%s differs from the release:\n%s", name, strings.Join(changes, "\n"))
	}
	return nil
}

// shapeChanges lists what could break a script that reads the named output.
func shapeChanges(shapes map[string]shape, name string, got shape) (changes []string) {
	want := shapes[name]
	for path, kinds := range want {
		if !slices.Equal(got[path], kinds) {
			changes = append(changes, fmt.Sprintf("%s has the types %v, want %v", path, got[path], kinds))
		}
	}

	command, _, _ := strings.Cut(name, "/")
	known := make(shape)
	for other, s := range shapes {
		if strings.HasPrefix(other, command+"/") {
			maps.Copy(known, s)
		}
	}

	for path, kinds := range got {
		parent, key := path, ""
		if before, after, ok := strings.CutLast(path, "."); ok {
			parent, key = before, after
		}

		switch {
		case want[path] != nil || strings.HasSuffix(path, emptyMark):
		case slices.Contains(kinds, "null") || slices.Contains(kinds, "zero-time"):
			changes = append(changes, fmt.Sprintf("%s is new and %v; omit it, or print []", path, kinds))
		case strings.ContainsFunc(key, unicode.IsUpper):
			changes = append(changes, path+" needs a tag")
		case want[parent] != nil && known[path] != nil && got[path+emptyMark] != nil:
			changes = append(changes, path+" is empty, want it omitted")
		}
	}
	slices.Sort(changes)
	return changes
}

func cmdShape(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: shape COMMAND/CASE")
	}
	ts.Check(checkShape(args[0], ts.ReadFile("stdout")))
}

func TestShapeChanges(t *testing.T) {
	parse := func(text string) shape {
		var value any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		s := make(shape)
		s.add("$", value)
		return s
	}
	shapes := map[string]shape{"c/few": parse(`{"urls": ["a"]}`), "c/all": parse(`{"urls": ["a"], "blobs": 1}`)}

	for output, want := range map[string]bool{
		`{"urls": ["a"], "new": 0}`:                      false,
		`{"urls": ["a"], "blobs": 1}`:                    false,
		`{"urls": ["a"], "blobs": 0}`:                    true,
		`{"urls": ["a"], "new": null}`:                   true,
		`{"urls": ["a"], "New": 1}`:                      true,
		`{"urls": ["a"], "new": "0001-01-01T00:00:00Z"}`: true,
		`{"urls": [1]}`:                                  true,
		`{"urls": null}`:                                 true,
		`{}`:                                             true,
	} {
		if changes := shapeChanges(shapes, "c/few", parse(output)); len(changes) > 0 != want {
			t.Errorf("%s: got %q, want changes: %v", output, changes, want)
		}
	}
}

// The scripts jsonempty.txtar and jsonfilled.txtar compare the shapes.
func TestEveryJSONFlagHasAShape(t *testing.T) {
	var scripts []byte
	for _, name := range []string{"jsonempty.txtar", "jsonfilled.txtar"} {
		script, err := os.ReadFile("testdata/script/" + name)
		if err != nil {
			t.Fatal(err)
		}
		scripts = append(scripts, script...)
	}

	for _, command := range visibleCommands(t) {
		hasJSON := slices.ContainsFunc(command.Flags, func(f *kong.Flag) bool { return f.Name == "json" })
		if !hasJSON || command.Name == "find" { // see TestFindShape
			continue
		}
		name := strings.ReplaceAll(command.Path(), " ", "-")
		if !regexp.MustCompile(` ` + command.Path() + ` .*--json.*\nshape ` + name + `/`).Match(scripts) {
			t.Errorf("no script compares the shape of hearth %s --json", command.Path())
		}
	}
}

// A real search would depend on the network.
func TestFindShape(t *testing.T) {
	found := admin.FoundRelay{Name: "attic", Host: "attic.local", URLs: []string{"https://192.168.1.20:2451"}, Key: admin.KeyNotTold}
	found.SeenAt = time.Now()
	known := found
	known.ID, known.Key = "abc", admin.KeyNeeded

	for name, r := range map[string]admin.FoundRelay{"find/unknown": found, "find/known": known} {
		output, err := json.Marshal([]devicescmd.FoundJSON{devicescmd.NewFoundJSON(r)})
		if err != nil {
			t.Fatal(err)
		}
		if err := checkShape(name, string(output)); err != nil {
			t.Error(err)
		}
	}
}

// The files have every field of version 0.11, and the later fields that few relays print.
func TestJSONKeepsRareFields(t *testing.T) {
	apptest.WantAllFields[statuscmd.StatusJSON](t, "testdata/json/status.json")
	apptest.WantAllFields[statuscmd.StreamJSON](t, "testdata/json/stream.json")
}
