package adminhttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"

	jsonv2 "github.com/go-json-experiment/json"

	"hearth/relay/admin"
)

// packedScanType is the media type of a packed [admin.ScanResult]. A save transfers a whole stream
// in scans, and would spend most of its time on JSON. A relay of 0.6 responds with JSON anyway.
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
	body, header, err := c.roundTrip(ctx, timeout, http.MethodPost, path, bytes.NewReader(payload), header)
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == "bad_request" && q.Search != "" {
		return fmt.Errorf("%w: %w", admin.ErrOldScan, err)
	}

	switch {
	case err != nil:
		return err
	case header.Get("Content-Type") == packedScanType:
		*result, err = unpackScan(body)
		return err
	case jsonv2.Unmarshal(body, result) == nil: // several times as fast, but stricter
		return nil
	default:
		return decodeResponse(body, result)
	}
}
