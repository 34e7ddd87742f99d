package localrelay

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"strings"

	"hearth/app/internal/attach"
	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/connect/certs"
	"hearth/internal/data/appstate"
	"hearth/relay/access"
	"hearth/relay/client"
)

// pinFile, in the state directory, ties a folder to its relay. Any other relay would look wiped and
// receive the whole folder. A pass cannot cross over either, because it checks the pin again before
// it uploads to a wiped relay.
//
// A data folder's relay is pinned by its place, so its folders follow a restore that changes its ID.
// Any relay can take the default port, so that pin has the ID. The pin of a link is its
// [attach.RunFile.Upstream].
const pinFile = "upstream"

const (
	pinOwn           = ""               // the relay of the folder's own data folder
	pinDefaultFolder = "default folder" // see [RelayFolder]
	pinPort          = "port "          // the result of identify follows
)

// ErrOtherRelay means that the relay differs from the relay of the last sync.
var ErrOtherRelay = errors.New("this computer now uses a different relay than the folder, or other data on it")

// checkPortPin is checkPin for the relay or link that answers on the default port.
func checkPortPin(state, accessKey string) error {
	upstream, err := identify(defaultURL)
	if err != nil {
		return err
	}
	return checkPin(state, pinPort+upstream, client.Relay{URL: defaultURL, AccessKey: accessKey})
}

// checkPin saves current, the pin of relay, unless the folder is pinned to another relay.
func checkPin(state, current string, relay client.Relay) error {
	file := filepath.Join(state, pinFile)
	pinned, err := durable.ReadFile(file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case string(pinned) == current:
		return nil
	default:
		if err := checkSameRelay(state, string(pinned), current, relay); err != nil {
			return err
		}
	}
	return durable.WriteFile(file, []byte(current))
}

// checkSameRelay returns [ErrOtherRelay] unless two different pins are two ways to one relay.
func checkSameRelay(state, pinned, current string, relay client.Relay) (err error) {
	was, wasOnPort := strings.CutPrefix(pinned, pinPort)
	is, isOnPort := strings.CutPrefix(current, pinPort)
	switch {
	case pinned == pinOwn && (isOnPort || current == pinDefaultFolder):
		return checkHasStream(state, relay) // the own relay may have moved there, or release 0.7 has written the pin
	case pinned == pinPort && isOnPort:
		return checkHasStream(state, relay) // the pin has no ID if a link of a release up to 0.7 had the port
	case wasOnPort && (current == pinOwn || current == pinDefaultFolder):
		is, err = identify(relay.URL)
	}

	if err == nil && (was != is || was == "") {
		return ErrOtherRelay
	}
	return err
}

// checkHasStream returns [ErrOtherRelay] unless a relay has the very stream that a folder has synced.
func checkHasStream(state string, relay client.Relay) error {
	name, identity, err := foldersync.SyncedStream(state)
	if err != nil {
		return err
	}
	stream, err := client.OpenPlain(relay, name)
	if err != nil {
		return err
	}
	defer stream.Close()

	ctx, cancel := context.WithTimeoutCause(context.Background(), reportTimeout, client.ErrUnavailable)
	defer cancel()
	head, err := stream.Head(ctx)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	if head.ID == nil || *head.ID != identity {
		return ErrOtherRelay
	}
	return nil
}

// identify returns the ID and the space of the relay at a loopback URL, in the form of a
// [attach.RunFile.Upstream]. It returns "" for a server that names no relay.
func identify(url string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), reportTimeout)
	defer cancel()

	dialer := tls.Dialer{Config: certs.Unpinned()}
	conn, err := dialer.DialContext(ctx, "tcp", strings.TrimPrefix(url, "http://"))
	if err == nil {
		defer conn.Close()
		return certs.PeerID(conn.(*tls.Conn).ConnectionState()) + "/" + access.DefaultSpace, nil
	}
	if !cause.Has[tls.RecordHeaderError](err) {
		return "", fmt.Errorf("%w: %w", client.ErrUnavailable, err)
	}

	status, header := send(ctx, client.Relay{URL: url}, http.MethodGet, "/health") // a link serves no TLS
	if status == 0 {
		return "", fmt.Errorf("%w: %s does not answer", client.ErrUnavailable, url)
	}
	return header.Get(attach.UpstreamHeader), nil
}

// UnpinRelay lets [LocalRelay] and [FindRelay] accept the next relay that they find.
func UnpinRelay(state string) error { return appstate.Remove(filepath.Join(state, pinFile)) }

// RepinToLocal makes [LocalRelay] accept the data folder's own relay for the folders that are
// pinned to upstream. Call it after that relay was restored there.
func RepinToLocal(data, upstream string) error {
	folders, err := foldersync.List(data)
	for _, f := range folders {
		file := filepath.Join(f.StateDir(), pinFile)
		pinned, _ := durable.ReadFile(file) // LocalRelay reports the error
		if string(pinned) == upstream {
			err = errors.Join(err, durable.WriteFile(file, []byte(pinOwn)))
		}
	}
	return err
}
