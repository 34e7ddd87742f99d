package attach

import (
	"net"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

func TestConnectReportsSilentProcess(t *testing.T) {
	needtest.Long(t, "waits for two timeouts")

	// The kernel also accepts connections for a suspended process.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	folder := t.TempDir()
	apptest.LockFolder(t, folder)
	for _, link := range []bool{false, true} {
		run := RunFile{URL: "http://" + listener.Addr().String(), Token: "token", Link: link}
		if err := run.Write(folder); err != nil {
			t.Fatal(err)
		}

		_, err := Flags{Data: folder}.Connect(t.Context())
		if err == nil || !strings.Contains(err.Error(), "does not respond") {
			t.Errorf("link %t: got %v, want an error about the missing response", link, err)
		}
	}
}
