package blobstore

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
)

// A copy of a data folder shares the store that its folder blobs links to. So the marker of a
// relay's store holds a stamp, the ID of its data folder, and only that folder deletes there.

// ErrOtherOwner reports a linked store that has the stamp of another data folder.
var ErrOtherOwner = cause.New(`it links to the blobs of another data folder, and only that one may delete them`,
	`if it is out of use, choose "Take over" on the Backups screen or run "hearth takeover"; `+
		`otherwise replace the link with a copy of its target`)

// NewLiveDirectory is like [NewDirectory] for a relay's live blobs. folderID identifies its
// data folder.
func NewLiveDirectory(root string, folderID func() (string, error)) *Directory {
	return &Directory{root: root, folderID: folderID}
}

// CheckOwner returns [ErrOtherOwner] if s is a linked directory of another data folder, or why
// that is unknown. A bucket checks its owner with each write instead.
//
// Call it before any deletion. Each data folder has its own database, so a blob that is unused in a
// copy of the relay may be the only copy of a file in the original. Adding a blob needs no check,
// because a blob is named after its content.
func CheckOwner(s Store) error {
	d, ok := s.(*Directory)
	if !ok || d.folderID == nil || !d.linked() {
		return nil
	}

	stamp, err := d.readStamp()
	if err != nil || stamp == "" { // earlier releases wrote none
		return err
	}

	id, err := d.folderID()
	if err != nil {
		return err
	}
	if stamp != id {
		return fmt.Errorf("%s: %w", d.root, ErrOtherOwner)
	}
	return nil
}

// Claim stamps a live store for its data folder, whichever one owns it.
func (d *Directory) Claim(ctx context.Context) error {
	if err := d.Check(ctx); err != nil {
		return err
	}
	id, err := d.folderID()
	if err != nil {
		return err
	}

	if stamp, _ := d.readStamp(); stamp == id { // an unreadable one is replaced
		return nil
	}
	return mapFull(durable.WriteFile(filepath.Join(d.root, MarkerFile), []byte(id+"\n")))
}

// linked reports whether the root is a symbolic link or, on Windows, a junction.
func (d *Directory) linked() bool {
	info, err := os.Lstat(d.root)
	return err == nil && !info.IsDir()
}

func (d *Directory) readStamp() (string, error) {
	data, err := os.ReadFile(filepath.Join(d.root, MarkerFile))
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrOffline, err)
	}
	return strings.TrimSpace(string(data)), nil
}
