package adminservice

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/relay/datafolder"
)

// maxCopyPath is the longest path of Linux, in bytes.
const maxCopyPath = 4096

// copiesMu serializes the updates of the recovery file's copies.
var copiesMu sync.Mutex

// judgeCopies completes the verdict p if the only copy of the recipient's file is on the relay. The
// evidence for a copy elsewhere is where a program last saved or read it, or the owner's word, of any age.
func judgeCopies(p admin.Protection, recipient string, copies []admin.RecoveryCopy) admin.Protection {
	recipient, _ = recovery.CleanPublicKey(recipient) // it is valid or empty
	i := slices.IndexFunc(copies, func(c admin.RecoveryCopy) bool { return c.PublicKey == recipient })
	if i < 0 || copies[i].Path == "" {
		return p
	}

	p.OnlyCopy = &copies[i]
	if p.State == admin.ProtectionOK { // no other state promises to survive the disk
		p.Protected = false
		p.State = admin.ProtectionKeyOnRelay
		p.Summary = "Not fully protected: the backups are current, but their recovery file needs a copy elsewhere."
	}
	return p
}

// RecordRecoveryCopy implements [admin.Keeper].
func (sv StoreView) RecordRecoveryCopy(_ context.Context, file admin.RecoveryCopy) (err error) {
	file.PublicKey, err = recovery.CleanPublicKey(file.PublicKey)
	if err != nil {
		return fmt.Errorf("the key %w", err)
	}
	if len(file.Path) > maxCopyPath {
		return fmt.Errorf("the recovery file's path is longer than %d bytes: choose a shorter one", maxCopyPath)
	}

	copiesMu.Lock()
	defer copiesMu.Unlock()

	copies := datafolder.ReadRecoveryCopies(sv.dir)
	elsewhere := admin.RecoveryCopy{PublicKey: file.PublicKey}
	if slices.Contains(copies, elsewhere) {
		return nil
	}

	copies = slices.DeleteFunc(copies, func(c admin.RecoveryCopy) bool { return c.PublicKey == file.PublicKey })
	return datafolder.WriteRecoveryCopies(sv.dir, append(copies, file))
}

// RecordRecoveryCopy implements [admin.Keeper]. It notifies other windows.
func (svc *Service) RecordRecoveryCopy(ctx context.Context, file admin.RecoveryCopy) error {
	defer svc.relay.Hub.Nudge()
	return svc.StoreView.RecordRecoveryCopy(ctx, file)
}
