//go:build linux || windows

package folderwatch

import "testing"

func keepAll(name string) (string, bool) { return name, true }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
