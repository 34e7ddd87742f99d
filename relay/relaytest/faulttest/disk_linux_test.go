package faulttest_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/relay/relaytest"
)

// problemMessage is a refusal.
type problemMessage struct {
	Code string `cbor:"0,keyasint"`
}

// TestFailingDisk injects disk faults. Refused batches must leave no trace, even after a
// kill during the fault, and acknowledged ones must survive. Reads and health checks
// continue where possible, and the relay recovers without a restart.
func TestFailingDisk(t *testing.T) {
	const wal, file = "hearth.db-wal", "hearth.db"
	for name, tt := range map[string]struct {
		faults        []fault
		want          string // refusal code for writes during the fault; empty for success
		readsFail     bool   // uncached reads fail during the fault
		mayNotTrigger bool   // the fault may not trigger before shutdown
		syncCall      string // the value of envSyncCall
	}{
		"WAL write error":        {faults: []fault{{opWrite, wal, syscall.EIO}}, want: "internal"},
		"WAL sync error":         {faults: []fault{{opSync, wal, syscall.EIO}}, want: "internal"},
		"disk full on WAL write": {faults: []fault{{opWrite, wal, syscall.ENOSPC}}, want: "storage_full"},
		"disk full on WAL sync":  {faults: []fault{{opSync, wal, syscall.ENOSPC}}, want: "internal"},
		"quota exceeded":         {faults: []fault{{opWrite, wal, syscall.EDQUOT}}, want: "internal"},
		"read-only file system":  {faults: []fault{{opWrite, wal, syscall.EROFS}, {opWrite, file, syscall.EROFS}}, want: "internal"},
		"database write error":   {faults: []fault{{opWrite, file, syscall.EIO}}, mayNotTrigger: true},
		"database sync error":    {faults: []fault{{opSync, file, syscall.EIO}}, mayNotTrigger: true},
		"read error":             {faults: []fault{{opRead, "", syscall.EIO}}, readsFail: true, mayNotTrigger: true},

		"WAL fdatasync error":        {faults: []fault{{opDatasync, wal, syscall.EIO}}, want: "internal", syncCall: "fdatasync"},
		"disk full on WAL fdatasync": {faults: []fault{{opDatasync, wal, syscall.ENOSPC}}, want: "internal", syncCall: "fdatasync"},
		"database fdatasync error":   {faults: []fault{{opDatasync, file, syscall.EIO}}, mayNotTrigger: true, syncCall: "fdatasync"},
	} {
		for _, killed := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, killed=%v", name, killed), func(t *testing.T) {
				t.Parallel()
				d := mountFaultDisk(t)
				p := startProcess(t, d.dir, "env", envSyncCall+"="+tt.syncCall)
				c := &http.Client{Transport: &http.Transport{}}
				defer c.CloseIdleConnections()
				var want [][]byte
				write := func(code string) {
					t.Helper()
					entry := fmt.Appendf(nil, "%d of %4000d", len(want), 0)
					got, err := tryAppend(c, "http://"+p.address, "notes", entry)
					if err != nil || got != code {
						t.Errorf("append: got code %q, %v; want %q", got, err, code)
					}
					if got == "" {
						want = append(want, entry)
					}
				}
				check := func() {
					t.Helper()
					var got [][]byte
					for _, e := range relaytest.ReadNotes(t, c, "http://"+p.address) {
						got = append(got, e.Data)
					}
					if !slices.EqualFunc(got, want, slices.Equal) {
						t.Errorf("entries differ: got %d, want %d", len(got), len(want))
					}
				}
				for range 5 {
					write("")
				}
				d.fail(tt.faults...)
				for range 5 {
					write(tt.want)
					if status, err := getStatus(c, "http://"+p.address+"/health"); status != http.StatusOK {
						t.Errorf("health: status %d, %v", status, err)
					}
					if !tt.readsFail {
						check()
					}
				}
				if d.hits.Load() == 0 && !tt.mayNotTrigger {
					t.Error("the fault never triggered")
				}
				if killed {
					p.kill()
					d.fail()
					p = startProcess(t, d.dir)
				}
				d.fail()
				check()
				write("")
				check()
				if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
					t.Fatal(err)
				}
				if err := p.cmd.Wait(); err != nil {
					t.Errorf("relay exited with %v", err)
				}
				p = startProcess(t, d.dir)
				check()
				p.kill()
			})
		}
	}
}

// tryAppend appends an entry and returns the refusal code, or "" on success.
func tryAppend(c *http.Client, base, stream string, entry []byte) (code string, err error) {
	body, err := cbor.Marshal(relaytest.Batch{Epoch: 1, Entries: [][]byte{entry}})
	if err != nil {
		return "", err
	}
	request, err := http.NewRequest(http.MethodPost, base+"/v1/streams/"+stream+"/entries", bytes.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/cbor")
	response, err := c.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		return "", nil
	}
	var p problemMessage
	if err := cbor.NewDecoder(response.Body).Decode(&p); err != nil {
		return "", err
	}
	if p.Code == "" {
		return "", errors.New("refusal has no code")
	}
	return p.Code, nil
}

func getStatus(c *http.Client, url string) (int, error) {
	response, err := c.Get(url)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}
