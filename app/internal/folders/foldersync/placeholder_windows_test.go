package foldersync

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// The attributes are those of OneDrive's files, set on a real result of Lstat.
func TestCloudAttributes(t *testing.T) {
	name := filepath.Join(t.TempDir(), "f")
	check(t, os.WriteFile(name, nil, 0o600))
	for _, test := range []struct {
		attributes, tag uint64
		want            error
	}{
		{0x20, 0, nil},
		{0x420, 0x9000601A, nil},               // downloaded
		{0x400020, 0, errPlaceholder},          // disguised
		{0x501620, 0x9000401A, errPlaceholder}, // exposed
		{0x410, 0xA0000003, errSpecial},        // a junction
		{0x420, 0xA000001D, errSpecial},        // a link of WSL
	} {
		info, err := os.Lstat(name)
		check(t, err)
		fields := reflect.ValueOf(info).Elem()
		fields.FieldByName("FileAttributes").SetUint(test.attributes)
		fields.FieldByName("ReparseTag").SetUint(test.tag)
		if err := new(tree).checkFile(info); !errors.Is(err, test.want) {
			t.Errorf("attributes %#x, tag %#x: got %v, want %v", test.attributes, test.tag, err, test.want)
		}
	}
}
