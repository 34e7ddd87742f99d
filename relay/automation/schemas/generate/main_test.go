package main

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFilesAreCurrent(t *testing.T) {
	t.Chdir("..")
	files, err := generate()
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range files {
		got, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
		} else if diff := cmp.Diff(string(got), string(want)); diff != "" {
			t.Errorf("%s is out of date; run make schemas (-file +generated):\n%s", path, diff)
		}
	}
	existing, err := filepath.Glob("*.json")
	if err != nil {
		t.Fatal(err)
	}
	generated := slices.DeleteFunc(slices.Sorted(maps.Keys(files)), func(path string) bool { return path == openAPIFile || path == toolsFile })
	if diff := cmp.Diff(generated, existing); diff != "" {
		t.Errorf("schema files (-want +got):\n%s", diff)
	}
}

func TestFilesUsePublishedNames(t *testing.T) {
	t.Chdir("..")
	files, err := generate()
	if err != nil {
		t.Fatal(err)
	}

	for path, content := range files {
		for goType, published := range publishedNames {
			if bytes.Contains(content, []byte(goType.Name())) {
				t.Errorf("%s mentions %s, want %s", path, goType.Name(), published)
			}
		}
	}
}
