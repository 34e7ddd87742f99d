package hooks

import (
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/guard"
)

const (
	// maxBody limits a body after decompression, in bytes.
	maxBody = 1 << 20

	// maxCompressed leaves space for the overhead of gzip on incompressible data. Without
	// it, a sender could stream empty blocks forever.
	maxCompressed = maxBody + 64<<10

	// maxLog limits the body of a signal, in bytes. All but the last maxBody bytes are
	// skipped, which may take skipTimeout.
	maxLog      = 256 << 20
	skipTimeout = time.Minute

	// The memory budgets for bodies are small, because an event can be several times the
	// size of its request.
	smallBodyBudget = 4 << 20
	largeBodyBudget = 16 << 20
)

var errTooLarge = &automation.Rejection{
	Type: automation.TooLarge, Limit: maxBody, Message: "the body is too large: a hook accepts 1 MiB after decompression",
}

// readBody reads and decompresses the body of r. The caller must release it.
func readBody(w http.ResponseWriter, r *http.Request, budget guard.Room) (body *guard.Body, err error) {
	switch strings.ToLower(r.Header.Get("Content-Encoding")) {
	case "gzip", "x-gzip":
		body, err = readGzip(w, r, budget)
	default:
		body, err = guard.ReadBody(w, r, budget, maxBody)
	}
	if cause.Has[*guard.TooLargeError](err) {
		return nil, errTooLarge
	}
	return body, err
}

func readGzip(w http.ResponseWriter, r *http.Request, budget guard.Room) (body *guard.Body, err error) {
	plain := r.Clone(r.Context())
	plain.Header.Del("Content-Encoding")
	if r.ContentLength != 0 {
		plain.ContentLength = -1
		if plain.Body, err = gzip.NewReader(http.MaxBytesReader(w, compressedBody{r.Body}, maxCompressed)); err != nil {
			return nil, gzipError(err)
		}
	}
	body, err = guard.ReadBody(w, plain, budget, maxBody)
	if cause.Has[*http.MaxBytesError](err) {
		return nil, errTooLarge
	}
	if e, ok := errors.AsType[*guard.BodyError](err); ok {
		return nil, gzipError(e.Err)
	}
	return body, err
}

// compressedBody marks the errors of the connection, because gzip reports truncated data with the same error.
type compressedBody struct{ io.ReadCloser }

func (b compressedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = &guard.BodyError{Err: err}
	}
	return n, err
}

// gzipError blames the sender's data, unless the connection has failed.
func gzipError(err error) error {
	if cause.Has[*guard.BodyError](err) {
		return err
	}
	return invalid("cannot decompress the gzip body: %v", err)
}

// isLongLog reports whether the body of a signal needs readLogEnd.
func isLongLog(r *http.Request) bool {
	return r.ContentLength > maxBody && r.ContentLength <= maxLog && r.Header.Get("Content-Encoding") == ""
}

// readLogEnd is like readBody, but keeps only the last maxBody bytes. A job that prints a lot
// must still be able to report its result, and its error is usually at the end.
func readLogEnd(w http.ResponseWriter, r *http.Request, budget guard.Room) (*guard.Body, error) {
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(skipTimeout)) // fails only without a connection
	if _, err := io.CopyN(io.Discard, r.Body, r.ContentLength-maxBody); err != nil {
		return nil, &guard.BodyError{Err: err}
	}

	end := r.Clone(r.Context())
	end.ContentLength = maxBody
	body, err := readBody(w, end, budget)
	if err != nil {
		return nil, err
	}

	// A partial character would count as an invalid byte.
	for i := 1; i < utf8.UTFMax && len(body.Bytes) > 0 && !utf8.RuneStart(body.Bytes[0]); i++ {
		body.Bytes = body.Bytes[1:]
	}
	return body, nil
}
