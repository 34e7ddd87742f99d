package backupcmd

import (
	"testing"

	"hearth/app/internal/apptest"
)

// The files have every field of version 0.11, including those that few relays print.
func TestJSONKeepsRareFields(t *testing.T) {
	apptest.WantAllFields[backupJSON](t, "testdata/backup.json")
	apptest.WantAllFields[repairResult](t, "testdata/repair.json")
}
