package relaytest

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/testhook"
	"hearth/relay"
	"hearth/relay/admin"
)

func init() { testhook.NoVerify = "true" }

// Server is a relay that serves on a loopback address.
type Server struct {
	*relay.Relay
	URL    string
	Client *http.Client
}

// Start runs a relay on dir until the test ends.
func Start(t *testing.T, dir string) *Server {
	t.Helper()
	return StartWith(t, dir, relay.Options{Name: "Test", Version: "1.2.3"})
}

// StartWith is like Start with the given options.
func StartWith(t *testing.T, dir string, o relay.Options) *Server {
	t.Helper()
	r, err := relay.Open(t.Context(), dir, o)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- r.Serve(l) }()
	transport := &http.Transport{}
	t.Cleanup(func() {
		transport.CloseIdleConnections()
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	return &Server{r, "http://" + l.Addr().String(), &http.Client{Transport: transport}}
}

// Stop shuts the relay down before the test ends.
func (srv *Server) Stop(t *testing.T) {
	t.Helper()
	if err := srv.Shutdown(context.Background()); err != nil {
		t.Fatal(err)
	}
}

// Append writes a batch over HTTP and returns the status.
func (srv *Server) Append(t *testing.T, stream string, epoch uint32, entries ...[]byte) (status int) {
	t.Helper()
	body, err := cbor.Marshal(Batch{Epoch: epoch, Entries: entries})
	if err != nil {
		t.Fatal(err)
	}
	var written Written
	status, err = Request(srv.Client, http.MethodPost, srv.URL+"/v1/streams/"+stream+"/entries", body, &written)
	if err != nil {
		t.Fatal(err)
	}
	return status
}

// Stream returns a stream of the default space.
func (srv *Server) Stream(t T, name string) admin.Stream {
	t.Helper()
	s, err := srv.Owner().Stream(context.Background(), Ref(name))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Cursor reads and verifies a whole stream and returns the cursor at its head.
func (srv *Server) Cursor(t *testing.T, stream string) string {
	t.Helper()
	f := &Follower{Stream: stream}
	f.CatchUp(t, srv.Client, srv.URL)
	return f.Cursor()
}

// ReadCode reads after a cursor and returns the refusal code, or "" on success.
func (srv *Server) ReadCode(t *testing.T, stream, cursor string) string {
	t.Helper()
	response, err := send(srv.Client, http.MethodGet, srv.URL+"/v1/streams/"+stream+"/entries?after="+cursor, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode == http.StatusOK {
		return ""
	}
	var problem struct {
		Code string `cbor:"0,keyasint"`
	}
	if err := cbor.Unmarshal(body, &problem); err != nil {
		t.Fatal(err)
	}
	return problem.Code
}

// BackUp writes a backup to a new folder and returns its path.
func (srv *Server) BackUp(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	b, err := srv.Owner().BackUp(t.Context(), folder, nil)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(folder, b.Name)
}

// Restore runs a restore that must succeed.
func Restore(t *testing.T, o relay.Restore, dir string) relay.Restored {
	t.Helper()
	done, err := o.Run(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return done
}

// Export returns an archive of the named streams.
func (srv *Server) Export(t T, names ...string) []byte {
	t.Helper()
	var refs []admin.StreamRef
	for _, name := range names {
		refs = append(refs, Ref(name))
	}
	var out bytes.Buffer
	if err := srv.Owner().Export(context.Background(), &out, refs); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// Import imports an archive, which must succeed.
func (srv *Server) Import(t T, file []byte) []admin.Imported {
	t.Helper()
	streams, err := srv.Owner().Import(context.Background(), bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	return streams
}
