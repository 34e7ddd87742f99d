package adminhttp

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"sync"

	"hearth/relay/admin"
)

// packedScanType is the media type of a packed [admin.ScanResult]. A save transfers a whole stream
// in scans, and would spend most of its time on JSON.
const packedScanType = "application/vnd.hearth.scan"

var packBuffers = sync.Pool{New: func() any { return new([]byte) }}

// packedScan responds with a packed result.
type packedScan admin.ScanResult

func (p packedScan) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	buffer := packBuffers.Get().(*[]byte)
	defer packBuffers.Put(buffer)
	body := packScan((*buffer)[:0], admin.ScanResult(p))
	*buffer = body

	w.Header().Set("Content-Type", packedScanType)
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	writeBody(w, body)
}

// scan sends a scan to its path.
func (c *Client) scan(ctx context.Context, path string, q admin.ScanQuery, result *admin.ScanResult) error {
	payload, err := json.Marshal(q)
	if err != nil {
		return err
	}

	const timeout = 2 * postTimeout // two scans may share a slow line
	header := http.Header{"Content-Type": {"application/json"}, "Accept": {packedScanType}}
	body, err := c.roundTrip(ctx, timeout, http.MethodPost, path, bytes.NewReader(payload), header)
	if err != nil {
		return err
	}
	*result, err = unpackScan(body)
	return err
}
