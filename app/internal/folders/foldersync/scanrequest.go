package foldersync

import (
	"os"
	"path/filepath"
)

// scanRequest is an empty file in the state directory. A sync without a watcher may scan only
// once a minute, so [Served] asks for a scan while a phone waits for the history.
const scanRequest = "scan.request"

// scanRequestPoll leaves most of historyWait for the scan and the upload.
const scanRequestPoll = historyWait / 4

// requestScan asks the folder's sync, which may run in another process, to scan now.
func requestScan(state string) {
	_ = os.WriteFile(filepath.Join(state, scanRequest), nil, 0o600) // the phone then keeps a conflict copy
}

// takeScanRequest reports whether a scan was requested since the last call.
func takeScanRequest(state string) bool {
	return os.Remove(filepath.Join(state, scanRequest)) == nil
}
