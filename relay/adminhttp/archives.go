package adminhttp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// archiveType is the media type of an archive.
const archiveType = "application/octet-stream"

// failureTrailer carries a Refusal when an export fails after its first byte (RFC 9110,
// section 6.5).
const failureTrailer = "Hearth-Failure"

func archiveRoutes(a admin.Archives) map[string]route {
	return map[string]route{
		"GET /export": {params: "space names", serve: func(r *request) (any, error) {
			if r.query.Get("names") == "" {
				return nil, badRequest("names must be a comma-separated list of streams")
			}
			var streams []admin.StreamRef
			for name := range strings.SplitSeq(r.query.Get("names"), ",") {
				streams = append(streams, admin.StreamRef{Space: r.query.Get("space"), Name: name})
			}
			return exporter{a, streams}, nil
		}},
		"POST /import": {serve: func(*request) (any, error) { return importer{a}, nil }},
	}
}

// clearDeadlines lets a transfer take as long as the owner's disk needs. It still ends at
// shutdown, or if the client disconnects during the transfer.
func clearDeadlines(w http.ResponseWriter) {
	control := http.NewResponseController(w)
	// These fail only if the writer does not support deadlines.
	_ = control.SetReadDeadline(time.Time{})
	_ = control.SetWriteDeadline(time.Time{})
}

// exporter responds with an archive.
type exporter struct {
	admin.Archives
	streams []admin.StreamRef
}

// ServeHTTP implements [http.Handler].
func (e exporter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodHead {
		w.Header().Set("Content-Type", archiveType)
		w.WriteHeader(http.StatusOK)
		return
	}
	clearDeadlines(w)
	body := &archiveBody{w: w}
	err := e.Export(r.Context(), body, e.streams)
	switch {
	case err == nil:
	case body.started:
		// Marshal cannot fail here, and it escapes line breaks.
		failure, _ := json.Marshal(refusalOf(archiveError(err)))
		w.Header().Set(failureTrailer, string(failure))
	default:
		fail(w, r, archiveError(err))
	}
}

// archiveBody sets the response headers on the first write.
type archiveBody struct {
	w       http.ResponseWriter
	started bool
}

func (b *archiveBody) Write(p []byte) (int, error) {
	if !b.started {
		b.started = true
		b.w.Header().Set("Content-Type", archiveType)
		b.w.Header().Set("Trailer", failureTrailer)
	}
	return b.w.Write(p)
}

// importer imports the archive in the request body.
type importer struct{ admin.Archives }

// ServeHTTP implements [http.Handler].
func (i importer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	clearDeadlines(w)
	streams, err := i.Import(r.Context(), r.Body)
	if err != nil {
		// The client reads the response only after it has sent the whole body.
		_, _ = io.Copy(io.Discard, r.Body)
		fail(w, r, archiveError(err))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(streams) // fails only if the client disconnected
}

// archiveError converts errors that the user can fix to refusals.
func archiveError(err error) error {
	switch {
	case cause.Has[*admin.ImportError](err):
		return newRefusal(http.StatusConflict, "import_refused", err)
	case errors.Is(err, admin.ErrImporting):
		return busy(err.Error())
	case errors.Is(err, admin.ErrNotFound):
		return errStreamNotFound
	default:
		return err
	}
}

// Export implements [admin.Archives]. All streams must be in one space.
func (c *Client) Export(ctx context.Context, to io.Writer, streams []admin.StreamRef) error {
	var names []string
	for _, s := range streams {
		names = append(names, s.Name)
		if s.Space != streams[0].Space {
			return errors.New("cannot export streams from more than one space at a time")
		}
	}
	if len(names) == 0 {
		return errors.New("no streams to export")
	}
	q := streamQuery(admin.StreamRef{Space: streams[0].Space})
	q.Del("name")
	q.Set("names", strings.Join(names, ","))
	response, err := c.send(ctx, http.MethodGet, "export?"+q.Encode(), nil, "")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(to, response.Body); err != nil {
		return fmt.Errorf("incomplete archive: %w", err)
	}
	if failure := response.Trailer.Get(failureTrailer); failure != "" {
		return decodeRefusal(response.StatusCode, []byte(failure))
	}
	return nil
}

// Import implements [admin.Archives].
func (c *Client) Import(ctx context.Context, from io.Reader) (streams []admin.Imported, err error) {
	// Keep net/http from closing the caller's reader.
	response, err := c.send(ctx, http.MethodPost, "import", io.NopCloser(from), archiveType)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, response.Body.Close()) }()
	return decodeJSON[[]admin.Imported](readLimited(response.Body))
}
