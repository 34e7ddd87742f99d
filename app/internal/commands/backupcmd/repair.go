package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/restore"
	"hearth/app/internal/runas"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/admin"
)

const fromAdvice = "connect its disk, correct --from, or leave it out"

// repairResult is the JSON output of a repair, whose result replaces the faults about blobs.
type repairResult struct {
	verificationJSON
	Repair admin.Repair `json:"repair"`

	Database *admin.DatabaseRepair `json:"database_repair,omitempty"` // nil if the relay runs or its database was intact
	Identity *admin.IdentityRepair `json:"identity_repair,omitempty"`
}

// runRepair repairs a stopped relay's database, verifies the data, and replaces the lost blobs.
func (c Verify) runRepair(ctx context.Context, out io.Writer) error {
	if err := c.check(c.From); err != nil {
		return err
	}
	folder, err := c.Path()
	if err != nil {
		return err
	}
	running, err := c.checkRunning(ctx, folder)
	if err != nil {
		return err
	}
	identities, err := restore.ReadKeys(c.RecoveryFile)
	if err != nil {
		return err
	}

	if c.From != "" && !bucket.IsURL(c.From) && attach.FindLink(ctx, folder) == nil { // a link's paths are the relay's
		if c.From, err = filepath.Abs(c.From); err != nil {
			return err
		}
	}
	if err := checkRelayPath(folder, c.From); err != nil {
		return err
	}

	var result repairResult
	var stoppedErr error
	var request admin.RepairRequest
	if !running {
		if request, err = c.stoppedRequest(folder, identities); err != nil {
			return err
		}
		noteReplacedData(folder)
		identities, stoppedErr = c.repairStopped(ctx, out, folder, request, &result)
		request.Identities = identities
	}
	if errors.Is(stoppedErr, admin.ErrNotFound) {
		return fmt.Errorf("nothing was changed: %w", terminal.StreamNotFound(c.only()))
	}

	// Blobs are repaired even if the database is not, and the database then stays as it is.
	var v admin.Verification
	if stoppedErr != nil && config.HasDatabase(folder) {
		err = server.WithBlobRepairer(ctx, folder, false, func(blobs admin.BlobRepairer) (err error) {
			v, result.Repair, err = c.replaceBlobs(ctx, blobs, request, false)
			return err
		})
	} else {
		err = server.WithEditor(ctx, c.FolderFlag, server.Maintain, func(o server.Editor) (err error) {
			v, result.Repair, err = c.repairBlobs(ctx, o, identities, result.Database != nil)
			return err
		})
		if err == nil && c.GiveUp && !result.Repair.Complete() {
			err = server.WithOwner(ctx, c.FolderFlag, server.Read, func(o admin.Owner) error { return c.giveUp(ctx, out, o, result.Repair) })
			result.Repair = admin.Repair{} // giveUp has printed it
		}
	}

	if !running && !config.HasDatabase(folder) {
		return err // it has the better advice
	}

	failure := cmp.Or(stoppedErr, err)
	result.Verification = v
	result.Sound = failure == nil && v.Sound() && result.Repair.Complete()

	var printErr error
	hasReport := err == nil || result.Database != nil || result.Identity != nil
	switch {
	case c.JSON && hasReport:
		printErr = terminal.PrintJSON(out, result)
	case err == nil:
		printErr = c.printVerification(out, v, result.Repair, stoppedErr != nil)
	}
	return verdict(result.Sound, cmp.Or(failure, printErr))
}

// stoppedRequest returns the request for a stopped relay. It refuses a path that does not exist.
func (c Verify) stoppedRequest(folder string, identities []byte) (admin.RepairRequest, error) {
	saved := restore.SavedBucket(folder)
	request, err := c.repairRequest(admin.Offsite{Bucket: saved, HasKey: bucket.Config(saved).HasKey()})
	if err != nil {
		return request, err
	}
	request.Identities = identities

	for _, path := range request.Paths {
		err := runas.Caller(func() error {
			_, err := os.Stat(path)
			return err
		})
		if errors.Is(err, fs.ErrNotExist) {
			return request, cause.WithHint(fmt.Errorf("nothing was changed, because %s does not exist", path), fromAdvice)
		}
	}
	return request, nil
}

// repairStopped runs a [stoppedRepair]. It returns the content of the recovery file, for which it may have asked.
func (c Verify) repairStopped(ctx context.Context, out io.Writer, folder string, request admin.RepairRequest, result *repairResult) ([]byte, error) {
	if c.JSON {
		out = io.Discard
	}
	s := stoppedRepair{Verify: c, folder: folder, request: request, out: out, bar: terminal.NewProgressBar(os.Stderr)}
	err := s.run(ctx, result)
	return s.request.Identities, err
}

// repairBlobs verifies the data, and replaces the lost blobs from the backups that the arguments select.
func (c Verify) repairBlobs(ctx context.Context, o server.Editor, identities []byte, rebuilt bool) (v admin.Verification, repair admin.Repair, err error) {
	saved, err := o.Offsite(ctx)
	if err != nil {
		return v, repair, err
	}
	request, err := c.repairRequest(saved)
	if err != nil {
		return v, repair, err
	}
	request.Identities = identities
	return c.replaceBlobs(ctx, o, request, rebuilt)
}

// replaceBlobs verifies the data, and replaces the lost blobs. A rebuilt database can list
// missing blobs in any stream.
func (c Verify) replaceBlobs(ctx context.Context, blobs admin.BlobRepairer, request admin.RepairRequest, rebuilt bool) (v admin.Verification, repair admin.Repair, err error) {
	v, err = c.verify(ctx, blobs)
	if err != nil || !rebuilt && len(v.BlobFaults) == 0 {
		return v, repair, err
	}
	if rebuilt {
		request.Stream = admin.StreamRef{}
	}

	repair, err = blobs.RepairBlobs(ctx, request)
	if err != nil {
		return v, repair, explainRepairError(err)
	}
	return v.WithoutBlobFaults(), repair, nil
}

// readFrom reads the path of --from as the user who has named it. The paths in the settings belong
// to the owner of the data folder.
func (c Verify) readFrom(path string, read func() error) error {
	if path != c.From {
		return read()
	}
	return runas.Caller(read)
}

// repairRequest returns what the arguments select.
func (c Verify) repairRequest(saved admin.Offsite) (r admin.RepairRequest, err error) {
	r.Stream = c.only()
	if bucket.IsURL(c.From) {
		r.Bucket, err = c.resolve(c.From, saved.Bucket)
		return r, err
	}

	if c.From != "" {
		r.Paths = []string{c.From}
		r.WithRights = c.readFrom
	}
	if saved.Bucket.URL != "" && !saved.HasKey {
		r.Bucket = admin.Bucket(bucket.Config{}.OrEnvironment())
	}
	return r, nil
}

// checkRunning reports whether a relay or a link runs on the folder, and then refuses the flags
// that need a stopped relay.
func (c Verify) checkRunning(ctx context.Context, folder string) (bool, error) {
	client, _, err := attach.Owner(ctx, folder)
	if client == nil {
		return false, err
	}
	defer client.Close()

	const hint = "stop the relay, and run this command on its computer"
	switch {
	case c.AcceptLoss || c.RestoreIdentity:
		return true, cause.New("--accept-loss and --restore-identity need a stopped relay", hint+", or choose Repair in its window")
	case c.RecoveryFile != "":
		return true, cause.New("a running relay never gets the recovery file", hint)
	}
	return true, nil
}

func explainRepairError(err error) error {
	if errors.Is(err, admin.ErrNotFound) {
		return cause.New("the relay cannot repair blobs", "upgrade it")
	}
	return fmt.Errorf("cannot finish the repair: %w", err)
}

// printRepair lists the blobs that were replaced or remain lost, and the backups that supplied them.
func printRepair(t io.Writer, r admin.Repair) {
	for _, s := range r.Sources {
		if s.Repaired > 0 || s.Problem == "" {
			fmt.Fprintf(t, "searched\t%s: %s\n", terminal.Printable(s.Location), english.Plural(s.Repaired, "sound copy", "sound copies"))
		}
		if s.Problem != "" {
			fmt.Fprintf(t, "unreadable\t%s: %s\n", terminal.Printable(s.Location), terminal.Printable(s.Problem))
		}
	}

	for _, s := range r.Streams {
		name := describeStream(s.StreamRef)
		if s.Repaired > 0 {
			fmt.Fprintf(t, "repaired\t%s: %s\n", name, english.Plural(s.Repaired, "blob", "blobs"))
		}
		if s.Remaining() > 0 {
			fmt.Fprintf(t, "LOST\t%s: %s without a sound copy (%d corrupt, %d missing)\n",
				name, english.Plural(s.Remaining(), "blob", "blobs"), s.Corrupt, s.Missing)
		}
	}
}
