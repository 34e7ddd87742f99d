package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"hearth/app/internal/remote"
	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/admin"
	"hearth/internal/bucket"
	"hearth/relay/backup"
	"hearth/relay/console"
	"hearth/relay/consolehttp"
)

// repairResult is the JSON output of a repair, whose result replaces the faults about blobs.
type repairResult struct {
	consolehttp.Verification
	Repair admin.Repair `json:"repair"`
}

// runRepair verifies the data, and replaces the lost blobs.
func (c verifyCommand) runRepair(ctx context.Context, out io.Writer) error {
	if err := c.check(c.From); err != nil {
		return err
	}
	folder, err := c.Path()
	if err != nil {
		return err
	}
	identities, err := c.readIdentity(ctx, folder)
	if err != nil {
		return err
	}

	if c.From != "" && !bucket.IsURL(c.From) && findLink(ctx, folder) == nil { // a link's paths are the relay's
		if c.From, err = filepath.Abs(c.From); err != nil {
			return err
		}
	}

	return server.WithOwner(ctx, c.FolderFlag, server.Edit, func(o admin.Owner) error {
		request, err := c.repairRequest(ctx, o)
		if err != nil {
			return err
		}
		request.Identities = identities

		v, err := c.verify(ctx, o)
		if err != nil {
			return err
		}

		var repair admin.Repair
		if slices.ContainsFunc(v.Faults, admin.IsBlobFault) {
			repair, err = o.RepairBlobs(ctx, request)
			if err != nil {
				return c.explainRepairError(err)
			}
			v.Faults = slices.DeleteFunc(v.Faults, admin.IsBlobFault)
		}

		if c.GiveUp && !repair.Complete() {
			if err := c.giveUp(ctx, out, o, repair); err != nil {
				return err
			}
			repair = admin.Repair{} // giveUp has printed it
		}

		result := repairResult{Verification: consolehttp.VerificationOf(v), Repair: repair}
		result.Sound = v.Sound() && repair.Complete()
		if c.JSON {
			err = terminal.PrintJSON(out, result)
		} else {
			err = c.printVerification(out, v, repair)
		}
		return verdict(result.Sound, err)
	})
}

// repairRequest returns what the arguments select.
func (c verifyCommand) repairRequest(ctx context.Context, o admin.Owner) (r admin.RepairRequest, err error) {
	saved, err := o.Offsite(ctx)
	if err != nil {
		return r, err
	}

	r.Stream = admin.StreamName(c.only())
	if bucket.IsURL(c.From) {
		r.Bucket, err = c.resolve(c.From, saved.Bucket)
		return r, err
	}

	if c.From != "" {
		r.Paths = []string{c.From}
	}
	if saved.Bucket.URL != "" && !saved.HasKey {
		r.Bucket = console.Bucket(bucket.Config{}.OrEnvironment())
	}
	return r, nil
}

// readIdentity returns the content of the recovery file, if one is given.
func (c verifyCommand) readIdentity(ctx context.Context, folder string) ([]byte, error) {
	if c.Identity == "" {
		return nil, nil
	}

	client, _, err := remote.AttachOwner(ctx, folder)
	if err != nil {
		return nil, err
	}
	if client != nil {
		_ = client.Close()
		return nil, terminal.WithHint(errors.New("a running relay never gets the recovery file"), "stop the relay, and run this command on its computer")
	}

	identities, err := restore.ReadIdentity(c.Identity)
	if err == nil && len(identities) == 0 {
		err = fmt.Errorf("%s: %w: it is empty", c.Identity, backup.ErrKeyFile)
	}
	return identities, err
}

func (c verifyCommand) explainRepairError(err error) error {
	switch {
	case errors.Is(err, backup.ErrKeyFile):
		return fmt.Errorf("%s: %w", c.Identity, err)
	case errors.Is(err, console.ErrNotFound):
		return terminal.WithHint(errors.New("the relay cannot repair blobs"), "upgrade it")
	}
	return fmt.Errorf("cannot finish the repair: %w", err)
}

// printRepair lists the blobs that were replaced or remain lost, and the backups that supplied them.
func printRepair(t io.Writer, r admin.Repair) {
	for _, s := range r.Sources {
		if s.Repaired > 0 || s.Problem == "" {
			fmt.Fprintf(t, "searched\t%s: %s\n", terminal.Printable(s.Location), terminal.Plural(uint64(s.Repaired), "sound copy", "sound copies"))
		}
		if s.Problem != "" {
			fmt.Fprintf(t, "unreadable\t%s: %s\n", terminal.Printable(s.Location), terminal.Printable(s.Problem))
		}
	}

	for _, s := range r.Streams {
		name := describeStream(console.StreamRef(s.StreamName))
		if s.Repaired > 0 {
			fmt.Fprintf(t, "repaired\t%s: %s\n", name, terminal.Plural(uint64(s.Repaired), "blob", "blobs"))
		}
		if s.Remaining() > 0 {
			fmt.Fprintf(t, "LOST\t%s: %s without a sound copy (%d corrupt, %d missing)\n",
				name, terminal.Plural(uint64(s.Remaining()), "blob", "blobs"), s.Corrupt, s.Missing)
		}
	}
}
