package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/runas"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

// Recovery is the recovery command.
type Recovery struct {
	Show    recoveryShowCommand    `cmd:"" default:"withargs" help:"Show the public key, and which folders the recovery file covers (default)."`
	Create  recoveryCreateCommand  `cmd:"" help:"Create a recovery file, encrypt backups to it, and cover this computer's folders."`
	Add     recoveryAddCommand     `cmd:"" help:"Use an existing recovery file on this computer, and update where it says the backups are."`
	Confirm recoveryConfirmCommand `cmd:"" help:"Confirm that you keep a copy of the recovery file away from the relay."`
	Decline recoveryDeclineCommand `cmd:"" help:"Stop the reminders of folders that the recovery file does not cover."`
}

// Help returns the detailed help text.
func (Recovery) Help() string {
	return `The recovery file decrypts backups and says where they are. It also opens the folders that it covers, without their passphrases, for anyone who has a backup or an access key. Covering cannot be undone.

Create the file once, on the relay or an administrator's computer. Add it on each other computer that has folders of its own, and again after the backups move. Keep it away from home.

Examples:

  hearth recovery create /media/stick/hearth-recovery.txt
  hearth recovery add /media/stick/hearth-recovery.txt
  hearth recovery add age1…      # the public key, copied from the file
  hearth recovery`
}

type recoveryShowCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run prints the state of the recovery file.
func (c recoveryShowCommand) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}

	r, err := newRecoveryReport(ctx, data)
	if err != nil {
		return err
	}

	err = r.askRelay(ctx, c.FolderFlag)
	if cause.Has[*admin.MismatchError](err) { // the report would omit the folders that are not covered
		return err
	}
	if err != nil && r.Recipient == "" && r.Chosen == "" && len(r.Folders) == 0 && attach.FindLink(ctx, data) == nil {
		return err
	}
	return r.print(out, c.JSON)
}

// newRecoveryReport reads the coverage of a data folder, and says if it comes from the default data folder's relay.
func newRecoveryReport(ctx context.Context, data string) (r recoveryReport, err error) {
	if localrelay.RelayFolder(data) != data {
		fmt.Fprintln(os.Stderr, terminal.Printable(localrelay.DescribeRelay(client.Relay{}, data)))
	}

	r.Coverage, err = localrelay.Coverage(ctx, data)
	return r, err
}

// recoveryFlags are the flags of the commands that choose a key.
type recoveryFlags struct {
	config.FolderFlag
	BackupsOnly bool `help:"Do not cover this computer's folders, so a restore still needs their passphrases."`
	Yes         bool `help:"Do not ask for confirmation."`
	JSON        bool `help:"Print JSON."`
}

func (f recoveryFlags) confirm(ctx context.Context, warning, question string) error {
	return terminal.WarnAndConfirm(ctx, f.Yes, warning, question)
}

func (f recoveryFlags) setRecipient(ctx context.Context, publicKey string) error {
	return server.WithOwner(ctx, f.FolderFlag, server.Configure, func(o admin.Owner) error {
		_, err := o.Change(ctx, admin.Change{BackupRecipient: &publicKey})
		return err
	})
}

// reportCopy calls recordCopy. A failure must not keep the folders from being covered.
func (f recoveryFlags) reportCopy(ctx context.Context, path, publicKey string) {
	if err := recordCopy(ctx, f.FolderFlag, path, publicKey); err != nil {
		terminal.PrintWarning(os.Stderr, "cannot tell the relay where the file is: "+cause.Text(err)+`; try again with "hearth recovery add FILE"`)
	}
}

// finish covers this computer's folders with a key, and prints the result.
func (f recoveryFlags) finish(ctx context.Context, out io.Writer, r recoveryReport, publicKey string) error {
	data, err := f.Path()
	if err != nil {
		return err
	}

	if f.BackupsOnly {
		r.Coverage, err = localrelay.Coverage(ctx, data)
	} else {
		r.Coverage, err = localrelay.ChooseRecoveryKey(ctx, data, publicKey)
		r.Advice = append(r.Advice, "keep the file private: anyone who also has a backup or an access key can read this computer's folders, and that cannot be undone")
	}
	if err != nil {
		return err
	}

	r.Advice = append(r.Advice, `existing backups do not get a new recovery key or newly covered folders: back up now, with "hearth backup" on the relay`)
	_ = r.askRelay(ctx, f.FolderFlag) // only an administrator learns more
	return r.print(out, f.JSON)
}

type recoveryCreateCommand struct {
	File string `arg:"" type:"path" help:"The file to create, preferably on a memory stick. It must not exist."`
	recoveryFlags
}

// Run saves the file before the relay gets its key.
func (c recoveryCreateCommand) Run(ctx context.Context, out io.Writer) error {
	const useAdd = `to use an existing file on this computer, run "hearth recovery add FILE"`
	if c.File == "" || c.File == terminal.Stdio {
		return errors.New("name a file, because the recovery key must be on disk before backups use it")
	}

	var before recoveryReport
	if err := before.askOwner(ctx, c.FolderFlag); cause.Has[*admin.MismatchError](err) {
		return err
	} else if err != nil {
		return cause.WithHint(err, c.NoRelayHint("create the file on the relay or an administrator's computer, with its --data; "+useAdd))
	}

	var exposure string
	var onlyHere bool
	err := runas.Caller(func() error {
		if _, err := os.Lstat(c.File); err == nil {
			return cause.WithHint(fmt.Errorf("%s already exists, and may hold the recovery key of older backups", c.File), "choose another name; "+useAdd)
		}
		exposure = recovery.Exposure(c.File)
		onlyHere = recovery.OnThisComputer(c.File)
		return nil
	})
	if err != nil {
		return err
	}

	if exposure != "" {
		if err := c.confirm(ctx, c.File+": "+exposure, "Save it there?"); err != nil {
			return err
		}
	}
	if before.Recipient != "" {
		warning := "backups already have a recovery file, key " + recovery.KeyID(before.Recipient) + "; a new one opens only later backups"
		if err := c.confirm(ctx, warning, "Change the recovery key?"); err != nil {
			return err
		}
	}

	file, err := recovery.Generate()
	if err != nil {
		return err
	}
	file.Places = before.places
	if err := runas.Caller(func() error { return file.Create(c.File) }); err != nil {
		return err
	}

	publicKey := file.PublicKey("")
	if err := c.setRecipient(ctx, publicKey); err != nil {
		return fmt.Errorf("%s is saved, but the relay has not confirmed its key: %w", c.File, err)
	}

	c.reportCopy(ctx, c.File, publicKey)

	r := recoveryReport{File: c.File, previous: before.Recipient, Advice: []string{keepAdvice(before.places)}}
	if onlyHere {
		r.Advice = append(r.Advice, "the file is on this computer: copy it elsewhere, or you lose it together with the computer or its disk")
	}
	if before.places.Describe() == "" {
		r.Advice = append(r.Advice, `set up backups with "hearth backup", then run "hearth recovery add FILE", so that the file says where they are`)
	}
	return c.finish(ctx, out, r, publicKey)
}

type recoveryAddCommand struct {
	Key string `arg:"" name:"file" type:"path" help:"The recovery file, or its public key (age1…), copied from the file and not from the relay."`
	recoveryFlags
}

// Run never replaces the relay's key, but supplies one if it has none.
func (c recoveryAddCommand) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}

	before, err := newRecoveryReport(ctx, data)
	if err != nil {
		return err
	}
	relayErr := before.askRelay(ctx, c.FolderFlag)

	path, publicKey, err := c.read(before.Recipient)
	if err != nil {
		return err
	}

	r := recoveryReport{File: path}
	otherKey := before.Recipient != "" && before.Recipient != publicKey
	switch {
	case otherKey:
		warning := fmt.Sprintf("this is key %s, but the relay's backups are encrypted to key %s", recovery.KeyID(publicKey), recovery.KeyID(before.Recipient))
		if err := c.confirm(ctx, warning, "Let this recovery key open this computer's folders anyway?"); err != nil {
			return err
		}
		r.Advice = append(r.Advice, `to encrypt backups to this key, run "hearth backup --recipient `+recovery.Abbreviate(publicKey)+`" on the relay`)
	case relayErr != nil && path != "":
		r.Advice = append(r.Advice, "the file is unchanged, because this computer cannot ask where the backups are: "+cause.Text(relayErr))
	case relayErr == nil && before.Recipient == "":
		if err := c.setRecipient(ctx, publicKey); err != nil {
			return err
		}
		r.Advice = append(r.Advice, "new backups are now encrypted, and cannot be restored without this recovery file")
	}

	if path != "" && relayErr == nil && !otherKey {
		r.Advice = append(r.Advice, updateFile(path, before.places)...)
		c.reportCopy(ctx, path, publicKey)
	}
	return c.finish(ctx, out, r, publicKey)
}

// read returns the argument's public key, and its path if it is a file. Of several keys in a
// file, it prefers the recipient.
func (c recoveryAddCommand) read(recipient string) (path, publicKey string, err error) {
	var file *recovery.File
	err = runas.Caller(func() (err error) {
		file, err = recovery.Read(c.Key)
		return err
	})
	if err == nil {
		return c.Key, file.PublicKey(recipient), nil
	}

	_, unopened := errors.AsType[*fs.PathError](err)
	text := strings.ToLower(strings.Trim(c.Key, ` "'`))
	isKey := strings.HasPrefix(text, "age1") || strings.HasPrefix(text, "age-secret-key-")
	if !unopened || !isKey {
		return "", "", err
	}

	if publicKey, err = recovery.CleanPublicKey(c.Key); err != nil {
		return "", "", fmt.Errorf("the argument is not a file, so it %w", err)
	}
	return "", publicKey, nil
}

// updateFile makes a recovery file name the places of the backups, and returns advice.
func updateFile(path string, p recovery.Places) (advice []string) {
	var changed bool
	err := runas.Caller(func() (err error) {
		if exposure := recovery.Exposure(path); exposure != "" {
			terminal.PrintWarning(os.Stderr, path+": "+exposure)
		}
		changed, err = recovery.Update(path, p)
		return err
	})

	switch {
	case err != nil:
		terminal.PrintWarning(os.Stderr, "cannot update the file, so it may not say where the backups are: "+cause.Text(err))
	case changed:
		advice = append(advice, "the file's comments are updated with the relay's current details: replace your other copies of the file")
	}
	return append(advice, keepAdvice(p))
}

func keepAdvice(p recovery.Places) string {
	if p.Bucket == "" {
		return "keep a copy of the recovery file away from home"
	}
	return "keep a copy of the recovery file away from home, and also the bucket's key, which is not in the file"
}
