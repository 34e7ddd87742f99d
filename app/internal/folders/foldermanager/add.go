package foldermanager

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/input"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

var errTaken = errors.New(`the relay does not accept this folder's name. If the folder is already there, use "Join by name". ` +
	"Otherwise add it again, and it gets a number")

// Preview implements [computer.Folders].
func (m *Manager) Preview(ctx context.Context, dir string) (computer.FolderPreview, error) {
	dir, err := m.checkLocation(dir)
	if err != nil {
		return computer.FolderPreview{}, err
	}
	var size foldersync.Size
	if _, missing := os.Stat(dir); !errors.Is(missing, fs.ErrNotExist) {
		size, err = foldersync.Estimate(ctx, dir, 0)
	}

	streams, _ := m.listStreams(ctx) // Add reports the error
	stream, existing := m.chooseStream(dir, streams)
	return computer.FolderPreview{
		Stream: stream, Existing: existing, Files: size.Files, Skipped: size.Skipped, Bytes: size.Bytes,
		Warnings: strings.Join(size.Warnings, "\n"),
	}, err
}

// Add implements [computer.Folders].
func (m *Manager) Add(ctx context.Context, r computer.FolderRequest) error {
	return m.add(ctx, r, nil, nil)
}

// Join implements [computer.Folders].
func (m *Manager) Join(ctx context.Context, r computer.FolderRequest, choose computer.Chooser) error {
	return m.add(ctx, r, nil, choose)
}

// add takes the key from wrapped, unless that is nil. choose may be nil.
func (m *Manager) add(ctx context.Context, r computer.FolderRequest, wrapped *foldersync.WrappedFolder, choose computer.Chooser) (err error) {
	m.editing.Lock()
	defer m.editing.Unlock()
	dir, err := m.checkLocation(r.Dir)
	if err != nil {
		return err
	}
	if r.Stream == "" {
		streams, _ := m.listStreams(ctx) // setUp reports the error
		r.Stream, _ = m.chooseStream(dir, streams)
	}
	f := m.newFolder(savedFolder{Dir: dir, Stream: r.Stream})

	// A moved folder keeps its place in the list.
	folders := append(slices.Clone(m.folders), f)
	if i := slices.IndexFunc(m.folders, func(old *folder) bool { return old.stateDir == f.stateDir }); i >= 0 {
		old := m.folders[i]
		old.stop()
		defer func() {
			if err != nil {
				m.restart(old, request{})
			}
		}()
		f.pause = old.pause
		folders = slices.Replace(slices.Clone(m.folders), i, i+1, f)
	}

	_, stateErr := os.Stat(f.stateDir)
	dirErr := os.Mkdir(dir, 0o700)
	if dirErr != nil && !errors.Is(dirErr, fs.ErrExist) {
		return dirErr
	}
	if err = f.setUp(m.limited(ctx), r, wrapped, choose); err == nil {
		err = m.save(folders)
	}
	if err == nil {
		m.restart(f, request{})
		return nil
	}
	// Remove only what this call created. Leftovers are harmless.
	if errors.Is(stateErr, fs.ErrNotExist) {
		_ = foldersync.Forget(m.data, dir)
	}
	if dirErr == nil {
		_ = os.Remove(dir)
	}
	if errors.Is(err, errTaken) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.taken = append(m.taken, r.Stream)
	}
	return reword(err)
}

// chooseStream returns the stream that a folder has synced before, or else an unused one. It then
// also returns a joinable stream of the folder's name, or "".
func (m *Manager) chooseStream(dir string, streams []client.BlobStream) (stream, existing string) {
	if stream := foldersync.SavedStream(foldersync.StateDir(m.data, dir)); stream != "" {
		return stream, ""
	}

	name := filepath.Base(dir)
	own := []string{streamName(name, 1), foldername.Base(foldersync.StreamName(dir))} // the second as in "hearth sync"
	for _, f := range m.joinable(streams) {
		if slices.Contains(own, foldername.Base(f.Stream)) {
			existing = f.Stream
		}
	}

	m.mu.Lock()
	taken := append(slices.Clone(m.taken), admin.RecoveryStream)
	m.mu.Unlock()
	for _, s := range streams {
		taken = append(taken, foldername.Base(s.Name))
	}
	remembered, _ := foldersync.List(m.data) // Add reports the error
	for _, r := range remembered {
		taken = append(taken, r.Stream)
	}

	n := 1
	for slices.Contains(taken, streamName(name, n)) {
		n++
	}
	return streamName(name, n), existing
}

// setUp creates or joins the stream, or continues after "hearth sync" or a move, and saves the key.
func (f *folder) setUp(ctx context.Context, r computer.FolderRequest, wrapped *foldersync.WrappedFolder, choose computer.Chooser) error {
	o := f.options
	o.Stream = f.stream()
	o.Passphrase, o.Create = r.Passphrase, !r.Join
	_, known, err := foldersync.Check(o)
	if err != nil {
		return err
	}
	if wrapped != nil {
		o.Wrapped = wrapped
		o.Confirm = func(foldersync.Preview) error { return nil } // JoinWrapped has compared what the user saw
	} else if strings.TrimSpace(r.Passphrase) == "" {
		if known {
			o.Key, _ = folderkey.Load(ctx, f.stateDir) // the passphrase recovers it
		}
		if o.Key == nil {
			return errors.New("enter a passphrase")
		}
	}
	if o.Create && !known && wrapped == nil {
		if err := input.CheckPassphrase(r.Passphrase); err != nil {
			return err
		}
	}
	if !known {
		if err := errors.Join(durable.MakeFolder(f.stateDir), localrelay.UnpinRelay(f.stateDir)); err != nil {
			return err
		}
	}

	// Unrelated folders with the same name and passphrase must not merge.
	o.Exclusive = o.Create && !known
	_, err = o.Relay()
	if errors.Is(err, localrelay.ErrOtherRelay) {
		return cause.WithHint(err, `switch back, or run "hearth sync --forget DIR" and add it again`)
	}

	var leaveOff []string
	if choose != nil {
		o.Confirm = func(p foldersync.Preview) (err error) {
			leaveOff, err = choose(convertListing(o.Dir, p.Listing))
			return err
		}
	}

	open, err := foldersync.Open(ctx, o)
	switch {
	case o.Exclusive && errors.Is(err, client.ErrOutOfPlace):
		return errTaken
	case o.Exclusive && errors.Is(err, client.ErrForbidden):
		return plainError{errTaken, "the relay refuses the folder: this device may only read, or a folder of this name was erased there. " +
			"In that case add it again, and it gets a number"}
	case errors.Is(err, client.ErrNotFound):
		return fmt.Errorf("this relay has no folder %q: use the name that Folders shows on the other computer, and connect both to the same relay", o.Stream)
	case errors.Is(err, client.ErrWrongPassphrase) && foldername.Generation(o.Stream) > 1:
		return fmt.Errorf("%w: this folder has moved to a new one. If that move was stopped, finish it first. %s", computer.ErrWrongPassphrase, forgottenPassphrase)
	case errors.Is(err, client.ErrWrongPassphrase) && !known:
		return fmt.Errorf("%w, or this is an app's data and not a folder. %s", computer.ErrWrongPassphrase, forgottenPassphrase)
	case err != nil:
		return err
	}

	if len(leaveOff) > 0 {
		err = leaveOffAtJoin(ctx, open, leaveOff)
	}
	if err == nil {
		err = f.saveKey(ctx, open.Key())
	}
	return errors.Join(err, open.Close())
}

// checkLocation resolves the links in dir. It refuses a folder that is listed, or that overlaps
// the data folder or a synced one.
func (m *Manager) checkLocation(dir string) (string, error) {
	dir = foldersync.Resolve(dir)
	if err := input.CheckUTF8Path(dir); err != nil { // the list is JSON
		return "", err
	}
	if overlap(dir, foldersync.Resolve(m.data)) {
		return "", fmt.Errorf("this folder overlaps Hearth's data folder, %s: choose another one", m.data)
	}

	state := foldersync.StateDir(m.data, dir)
	for _, f := range m.all() {
		respelled := f.stateDir == state && contains(f.options.Dir, dir) // or else it has moved
		if f.options.Dir == dir || respelled {
			return "", fmt.Errorf("%s is already synced", dir)
		}
	}
	return dir, foldersync.CheckNesting(m.data, dir)
}

func overlap(a, b string) bool { return contains(a, b) || contains(b, a) }

func contains(parent, dir string) bool {
	_, inside := foldersync.Rel(parent, dir)
	return inside
}
