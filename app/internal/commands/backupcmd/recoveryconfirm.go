package backupcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/runas"
	"hearth/app/internal/server"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
)

type recoveryConfirmCommand struct {
	config.FolderFlag
}

// Help returns the detailed help text.
func (recoveryConfirmCommand) Help() string {
	return `Overview and "hearth status" warn while the only recovery file is on the relay's computer. Run this command after you have copied the file to another place, such as a password manager. Hearth cannot check that copy. "hearth recovery add FILE" checks a copy on a memory stick, and ends the warning too.

Examples:

  hearth recovery confirm`
}

// Run records a copy of the file that the relay warns of.
func (c recoveryConfirmCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithKeeper(ctx, c.FolderFlag, server.Configure, func(o admin.Keeper) error {
		p, err := o.Protection(ctx, admin.ProtectionQuery{})
		if err != nil {
			return err
		}
		if p.OnlyCopy == nil {
			_, err := fmt.Fprintln(out, "No recovery file needs a confirmation.")
			return err
		}

		key := p.OnlyCopy.PublicKey
		if err := o.RecordRecoveryCopy(ctx, admin.RecoveryCopy{PublicKey: key}); err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "Confirmed: you keep a copy of the recovery file of key %s away from the relay.\n", recovery.KeyID(key))
		return err
	})
}

func describeOnlyCopy(c admin.RecoveryCopy) string {
	return admin.OnlyCopySummary + " " + c.Risk() + " Then run hearth recovery confirm."
}

// recordCopy tells the relay whether the recovery file at path is on its computer.
func recordCopy(ctx context.Context, f config.FolderFlag, path, publicKey string) error {
	data, err := f.Path()
	if err != nil {
		return err
	}

	var regular, onRelay bool
	err = runas.Caller(func() error {
		info, err := os.Stat(path)
		regular = err == nil && info.Mode().IsRegular()
		onRelay = recovery.OnRelay(path, data)
		return err
	})
	if !regular { // a pipe has no place
		return err
	}

	file := admin.RecoveryCopy{PublicKey: publicKey}
	if onRelay && attach.FindLink(ctx, data) == nil {
		file.Path, err = filepath.Abs(path)
	}
	if err != nil {
		return err
	}

	return server.WithKeeper(ctx, f, server.Configure, func(o admin.Keeper) error { return o.RecordRecoveryCopy(ctx, file) })
}
