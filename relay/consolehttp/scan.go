package consolehttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"

	jsonv2 "github.com/go-json-experiment/json"

	"hearth/internal/admin"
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
	_, _ = w.Write(body)
}

// scan sends a scan to its path.
func (c *Client) scan(ctx context.Context, path string, q admin.ScanQuery, result *admin.ScanResult) error {
	ctx, cancel := context.WithTimeout(ctx, 2*postTimeout) // two scans may share a slow line
	defer cancel()
	payload, err := json.Marshal(q)
	if err != nil {
		return err
	}

	header := http.Header{"Content-Type": {"application/json"}, "Accept": {packedScanType}}
	response, err := c.sendWithHeader(ctx, http.MethodPost, path, bytes.NewReader(payload), header)
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == "bad_request" && q.Search != "" {
		return fmt.Errorf("%w: %w", admin.ErrOldScan, err)
	}
	if err != nil {
		return err
	}
	defer response.Body.Close()

	body, err := readSized(response)
	switch {
	case err != nil:
		return err
	case response.Header.Get("Content-Type") == packedScanType:
		*result, err = unpackScan(body)
		return err
	case jsonv2.Unmarshal(body, result) == nil: // several times as fast, but stricter
		return nil
	default:
		return decodeResponse(body, result)
	}
}

// readSized is like readLimited, but allocates once if the length is known.
func readSized(response *http.Response) ([]byte, error) {
	if response.ContentLength < 0 || response.ContentLength > maxResponse {
		return readLimited(response.Body)
	}

	body := make([]byte, response.ContentLength)
	_, err := io.ReadFull(response.Body, body)
	return body, err
}
