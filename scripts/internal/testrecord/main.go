// Testrecord records which quick tests have run in full, so that the long run can leave them out.
//
// Usage:
//
//	go test -short -json packages | testrecord DIR
//
// It prints each package's result, and the output of the tests that have failed. A test has run in full
// if it has passed, and neither it nor a subtest was skipped or shortened.
// A package that has passed gets these files in DIR/IMPORTPATH:
//
//	disk      a pattern that matches the tests about the disk, if it has any
//	skip      a pattern that matches these tests, and the tests that have run in full
//	complete  an empty file, if none of its tests must run again
//
// The record names only what has run, so the long run includes every test that the record does not know.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// aboutDisk is what needtest.Disk logs.
const aboutDisk = "this test is about the disk"

// shortened matches what needtest.Short logs, and what rapid logs after a fifth of its checks.
var shortened = regexp.MustCompile(`shortened with -short|\[rapid\] OK`)

func main() {
	if err := record(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "testrecord:", err)
		os.Exit(1)
	}
}

// event is a line of "go test -json".
type event struct{ Action, Package, Test, Output string }

// test is a top-level test with its subtests.
type test struct {
	result  string // "pass", "skip" or "fail"; empty if it has not ended
	partial bool
	disk    bool
	output  []byte
}

// run is the run of one package.
type run struct {
	tests  map[string]*test
	output []byte // outside any test
}

func record(dir string) error {
	runs := make(map[string]*run)
	for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return err
		}

		r := runs[e.Package]
		switch {
		case e.Package == "": // from the compiler
			fmt.Print(e.Output)
		case e.Action == "start":
			runs[e.Package] = &run{tests: make(map[string]*test)}
			for _, name := range []string{"disk", "skip", "complete"} {
				_ = os.Remove(filepath.Join(dir, e.Package, name)) // of an earlier run, if there was one
			}
		case e.Test != "":
			r.note(e)
		case e.Action == "output":
			r.output = append(r.output, e.Output...)
		case e.Action == "pass":
			fmt.Print(strings.TrimPrefix(string(r.output), "PASS\n"))
			if err := r.save(filepath.Join(dir, e.Package)); err != nil {
				return err
			}
		default:
			r.printFailures()
		}
	}
	return nil
}

// note adds an event to its top-level test.
func (r *run) note(e event) {
	name, _, _ := strings.Cut(e.Test, "/")
	if r.tests[name] == nil {
		r.tests[name] = new(test)
	}
	t := r.tests[name]

	if !strings.HasPrefix(e.Output, "=== ") {
		t.output = append(t.output, e.Output...)
	}
	if e.Action == "skip" || shortened.MatchString(e.Output) {
		t.partial = true
	}
	if strings.Contains(e.Output, aboutDisk) {
		t.disk = true
	}
	if e.Test == name && slices.Contains([]string{"pass", "skip", "fail"}, e.Action) {
		t.result = e.Action
	}
}

func (r *run) printFailures() {
	for _, name := range slices.Sorted(maps.Keys(r.tests)) {
		if t := r.tests[name]; t.result == "fail" || t.result == "" {
			fmt.Printf("%s", t.output)
		}
	}
	fmt.Printf("%s", r.output)
}

// save writes the files of the package.
func (r *run) save(dir string) error {
	var disk, done []string
	for name, t := range r.tests {
		if t.disk {
			disk = append(disk, name)
		} else if t.result == "pass" && !t.partial {
			done = append(done, name)
		}
	}

	files := map[string]string{"skip": pattern(slices.Concat(disk, done))}
	if len(disk) > 0 {
		files["disk"] = pattern(disk)
	}
	if len(done) == len(r.tests) && len(done) > 0 { // TestMain may have left out all tests
		files["complete"] = ""
	}

	err := os.MkdirAll(dir, 0o750)
	for name, text := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return err
}

func pattern(names []string) string { return "^(" + strings.Join(names, "|") + ")$" }
