package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

func TestAdviceEndsSilentDevice(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	hearth := func(command string) string {
		t.Helper()
		var out strings.Builder
		if code := run(append(strings.Fields(command), "--data", data), &out, &out); code != exitOK {
			t.Fatalf("%s: exit code %d: %s", command, code, &out)
		}
		return out.String()
	}
	hearth("keys add laptop")

	conn, err := sqlite.OpenConn(filepath.Join(data, "hearth.db"), sqlite.OpenReadWrite)
	if err != nil {
		t.Fatal(err)
	}
	err = sqlitex.ExecuteTransient(conn, "UPDATE access_key SET counted_at = 1, silent_days = 14", nil)
	conn.Close()
	if err != nil {
		t.Fatal(err)
	}

	status := hearth("status")
	advice := regexp.MustCompile(`has not synced .* hearth (keys alert \S+ --off)`).FindStringSubmatch(status)
	if advice == nil {
		t.Fatalf("no advice in %s", status)
	}
	hearth(advice[1])
	if status = hearth("status"); strings.Contains(status, "has not synced") {
		t.Errorf("the problem lasts: %s", status)
	}
}
