package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/app/internal/terminal"
	"hearth/internal/bucket"
	"hearth/relay/admin"
)

// progressInterval is how often a command asks for the progress of an off-site backup.
const progressInterval = 500 * time.Millisecond

// bucketFlags completes the address of a bucket.
type bucketFlags struct {
	Endpoint string `help:"The bucket's server (default: the saved one, AWS_ENDPOINT_URL or Amazon S3)." placeholder:"URL"`
	Region   string `help:"The bucket's region (default: the saved one, AWS_REGION or the server's answer)." placeholder:"NAME"`
}

// check refuses the flags unless target is a bucket.
func (f bucketFlags) check(target string) error {
	if f != (bucketFlags{}) && !bucket.IsURL(target) {
		return errors.New("--endpoint and --region need a bucket, such as s3://BUCKET/PREFIX")
	}
	return nil
}

// resolve returns the bucket at url, with the key in this process's environment, if any.
func (f bucketFlags) resolve(url string, saved admin.Bucket) (admin.Bucket, error) {
	c, err := bucket.Config{URL: url, Endpoint: f.Endpoint, Region: f.Region}.Clean()
	if err != nil {
		return admin.Bucket{}, err
	}

	withEnvironment := c.OrEnvironment()
	name, _, _ := strings.Cut(strings.TrimPrefix(c.URL, "s3://"), "/")
	sameBucket := strings.HasPrefix(saved.URL+"/", "s3://"+name+"/")
	switch {
	case sameBucket && (c.Endpoint == "" || c.Endpoint == saved.Endpoint):
		c.Endpoint = saved.Endpoint
		c.Region = cmp.Or(c.Region, saved.Region)
		return admin.Bucket(c.WithKey(withEnvironment)), nil
	case !withEnvironment.HasKey(): // the stored key belongs to the saved server
		withEnvironment.Endpoint = cmp.Or(withEnvironment.Endpoint, saved.Endpoint)
	}
	return admin.Bucket(withEnvironment), nil
}

// backUpOffsite saves any settings given as flags, and backs up to a bucket.
func (c Backup) backUpOffsite(ctx context.Context, o admin.Owner, out io.Writer) error {
	if c.Incremental != nil && !*c.Incremental {
		return errors.New("off-site backups are always incremental")
	}

	before, err := o.Offsite(ctx)
	if err != nil {
		return err
	}
	b, err := c.resolve(c.Folder, before.Bucket)
	if err != nil {
		return err
	}

	if c.Forget {
		if b.URL != before.Bucket.URL {
			return fmt.Errorf("%s is not the saved bucket", terminal.Printable(b.URL))
		}
		if err := o.ChangeOffsite(ctx, admin.OffsiteChange{Bucket: new(admin.Bucket)}); err != nil {
			return err
		}
		return c.printOffsite(ctx, out, o, b, nil)
	}

	if err := c.confirmRetention(ctx, o, b.URL); err != nil {
		return err
	}

	change := admin.OffsiteChange{
		Every: c.Every, At: (*string)(c.At), Keep: c.Keep, KeepWeekly: c.KeepWeekly, KeepMonthly: c.KeepMonthly,
		Limit: (*int64)(c.Limit), Recipient: c.Recipient,
	}
	turnOff := c.Every != nil && *c.Every == 0
	var a *adviser
	if change != (admin.OffsiteChange{}) {
		if a, err = c.newAdviser(ctx, o, out); err != nil {
			return err
		}

		if !turnOff || b.URL != before.Bucket.URL { // an unreachable bucket can be turned off
			change.Bucket = &b
		}
		scheduled := *cmp.Or(c.Every, &before.Backups.Every) != 0 || c.At != nil && *c.At != ""
		change.KeyOnce = !scheduled
		if err := o.ChangeOffsite(ctx, change); err != nil {
			return err
		}
		if err := a.reportChange(ctx); err != nil {
			return err
		}

		if scheduled && before.Bucket.URL == "" && !c.setsRetention() {
			if err := completeBucketPlan(ctx, o); err != nil {
				return err
			}
		}
	}
	adjusted := before.Backups.Running && change.Bucket != nil && c.Recipient == nil && b.URL == before.Bucket.URL // it continues
	if turnOff || adjusted {
		return c.printOffsite(ctx, out, o, b, nil)
	}

	defer a.advise(before.Bucket, b) // also if the upload fails, because the plan is saved
	if err := c.requestReread(ctx, o); err != nil {
		return err
	}

	created, err := backUpWithProgress(ctx, o, b)
	if err != nil {
		return err
	}
	if err := c.printOffsite(ctx, out, o, b, &created); err != nil {
		return err
	}
	return checkComplete(created)
}

func backUpWithProgress(ctx context.Context, o admin.Keeper, b admin.Bucket) (created admin.Backup, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		created, err = o.BackUpOffsite(ctx, b)
	}()

	bar := terminal.NewProgressBar(os.Stderr)
	defer bar.Clear()
	for {
		select {
		case <-done:
			return created, err
		case <-time.After(progressInterval):
		}
		if s, err := o.Offsite(ctx); err == nil && s.Backups.Running {
			bar.Show(s.Backups.Done, s.Backups.Total)
		}
	}
}

// printOffsite prints the new backup in b, if any, and the schedule.
func (c Backup) printOffsite(ctx context.Context, out io.Writer, o admin.Reader, b admin.Bucket, created *admin.Backup) error {
	s, err := o.Offsite(ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return printBackupJSON(out, s.Backups, created)
	}

	t := terminal.NewTable(out)
	if created != nil {
		printBackup(t, b.URL+"/"+created.Name, *created)
	}
	if s.Backups.Running {
		fmt.Fprintf(t, "running\t%s of %s uploaded\n", humanize.Bytes(s.Backups.Done), humanize.Bytes(s.Backups.Total))
	}
	PrintSchedule(t, s.Backups)
	if b.URL == s.Bucket.URL {
		printOthers(t, s.Backups, " "+b.URL)
	}
	if s.Limit > 0 {
		fmt.Fprintf(t, "limit\t%s per second\n", humanize.Bytes(uint64(s.Limit)))
	}
	if s.HasKey {
		fmt.Fprintf(t, "key\tstored in the secrets %s and %s\n", bucket.BackupsKey.KeyID, bucket.BackupsKey.Secret)
	}
	if s.Note != "" {
		fmt.Fprintf(t, "note\t%s\n", terminal.Printable(s.Note))
	}
	return t.Flush()
}
