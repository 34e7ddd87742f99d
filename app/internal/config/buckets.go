package config

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"hearth/internal/base/input"
	"hearth/internal/bucket"
	"hearth/internal/retention"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

// cleanBucket returns the address that three settings give, or the zero value if there is none.
func cleanBucket(url, endpoint, region *string) (bucket.Config, error) {
	c := bucket.Config{URL: valueOf(url), Endpoint: valueOf(endpoint), Region: valueOf(region)}
	if c.URL == "" {
		return bucket.Config{}, nil
	}
	return c.Clean()
}

func valueOf[T any](p *T) T { return *cmp.Or(p, new(T)) }

// unlessEmpty returns nil for "", so that the key is not saved.
func unlessEmpty(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// Rate is a number of bytes per second, written as text such as "2 MB".
type Rate int64

// ParseRate parses a number of bytes per second with an optional unit.
func ParseRate(text string) (int64, error) {
	size := strings.TrimSuffix(strings.TrimSpace(text), "/s")
	bytes, err := input.Size(size)

	// Size would read the megabits of "Mb" as megabytes.
	if err != nil || bytes > math.MaxInt64 || strings.HasSuffix(size, "Mb") {
		return 0, errors.New(`the limit must be bytes per second, such as "500 kB" or "2 MB", or "0" for none; 8 Mbit/s is 1 MB`)
	}
	return int64(bytes), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (r *Rate) UnmarshalText(text []byte) error {
	limit, err := ParseRate(string(text))
	if err != nil {
		return err
	}
	*r = Rate(limit)
	return backup.Plan{Keep: 1, Limit: limit}.Check()
}

// MarshalText implements [encoding.TextMarshaler].
func (r Rate) MarshalText() ([]byte, error) {
	if r%1000 == 0 {
		return fmt.Appendf(nil, "%d kB", r/1000), nil
	}
	return fmt.Appendf(nil, "%d B", r), nil
}

// OffsitePlan returns the plan of the off-site backups, with the stored key.
func (s Settings) OffsitePlan() backup.Plan {
	f := s.Saved
	p := backup.Plan{
		Every: *cmp.Or(f.OffsiteEvery, new(defaultEvery(f.OffsiteAt))), At: valueOf(f.OffsiteAt),
		Keep: cmp.Or(valueOf(f.OffsiteKeep), retention.DefaultKeep), KeepWeekly: valueOf(f.OffsiteKeepWeekly), KeepMonthly: valueOf(f.OffsiteKeepMonthly),
		InheritWeekly: f.OffsiteKeepWeekly == nil, InheritMonthly: f.OffsiteKeepMonthly == nil,
		Limit: int64(valueOf(f.OffsiteLimit)), Recipient: valueOf(f.BackupRecipient), Incremental: true,
	}
	p.Bucket, _ = cleanBucket(f.OffsiteBucket, f.OffsiteEndpoint, f.OffsiteRegion) // checkBuckets reports the error
	p.Bucket = p.Bucket.WithKey(bucket.BackupsKey.From(f.Automations.Options().Actions.Secrets))
	return p
}

// checkBuckets validates the settings of both buckets. It adds one key at a time, so that an
// error names its own.
func (s Settings) checkBuckets() error {
	f := s.Saved
	for _, c := range []struct {
		key                   string
		url, endpoint, region *string
	}{
		{key: "blob_store", url: f.BlobStore},
		{key: "blob_store_endpoint", url: f.BlobStore, endpoint: f.BlobStoreEndpoint},
		{key: "blob_store_region", url: f.BlobStore, region: f.BlobStoreRegion},
		{key: "offsite_bucket", url: f.OffsiteBucket},
		{key: "offsite_endpoint", url: f.OffsiteBucket, endpoint: f.OffsiteEndpoint},
		{key: "offsite_region", url: f.OffsiteBucket, region: f.OffsiteRegion},
	} {
		if _, err := cleanBucket(c.url, c.endpoint, c.region); err != nil {
			return s.invalidSetting("bucket", c.key, admin.OriginFile, err)
		}
	}

	if err := s.OffsitePlan().Check(); err != nil {
		return s.invalidSetting("bucket", "offsite_bucket", admin.OriginFile, fmt.Errorf("it needs backup_recipient: %w", err))
	}
	return nil
}

// WithOffsite is like [Settings.With] for the off-site backups.
func (s Settings) WithOffsite(change admin.OffsiteChange) (Settings, error) {
	if b := change.Bucket; b != nil {
		if err := s.Saved.setOffsiteBucket(bucket.Config(*b), change.KeyOnce); err != nil {
			return s, err
		}
	}

	before := s.OffsitePlan()
	every, at, err := completeSchedule(before.Every, before.At, change.Every, change.At)
	if err != nil {
		return s, err
	}

	f := &s.Saved
	f.OffsiteEvery = cmp.Or(every, f.OffsiteEvery)
	f.OffsiteAt = cmp.Or(at, f.OffsiteAt)
	f.OffsiteKeep = cmp.Or(change.Keep, f.OffsiteKeep)
	f.OffsiteKeepWeekly = cmp.Or(change.KeepWeekly, f.OffsiteKeepWeekly)
	f.OffsiteKeepMonthly = cmp.Or(change.KeepMonthly, f.OffsiteKeepMonthly)
	f.OffsiteLimit = cmp.Or((*Rate)(change.Limit), f.OffsiteLimit)
	if change.Keep != nil {
		if err := checkBackupKeep(*change.Keep); err != nil {
			return s, err
		}
	}

	s, err = s.With(admin.Change{BackupRecipient: change.Recipient})
	if err != nil {
		return s, err
	}
	return s, s.OffsitePlan().Check()
}

// SaveOffsite saves a change like [Settings.Save] and returns a copy of s with it applied.
func (s Settings) SaveOffsite(change admin.OffsiteChange) (_ Settings, err error) {
	current := s
	if current.Saved, err = ReadFile(s.Folder.Value); err != nil {
		return s, err
	}
	if current, err = current.WithOffsite(change); err != nil {
		return s, err
	}

	after, err := s.WithOffsite(change)
	if err != nil {
		return s, err
	}
	return after, current.Saved.Write(s.Folder.Value)
}

// setOffsiteBucket stores an address and, unless keyOnce is set, its key. An empty URL removes the plan.
func (f *File) setOffsiteBucket(c bucket.Config, keyOnce bool) (err error) {
	names := bucket.BackupsKey
	var secrets []admin.ResourceChange
	if c.URL == "" {
		c = bucket.Config{}
		f.OffsiteEvery = nil
		f.OffsiteAt = nil
		secrets = []admin.ResourceChange{{DeleteSecret: names.KeyID}, {DeleteSecret: names.Secret}}
	} else if c, err = c.Clean(); err != nil {
		return err
	}

	f.OffsiteBucket = unlessEmpty(c.URL)
	f.OffsiteEndpoint = unlessEmpty(c.Endpoint)
	f.OffsiteRegion = unlessEmpty(c.Region)

	switch {
	case keyOnce || !c.HasKey():
	case c.KeyID == "" || c.Secret == "":
		return errors.New("a bucket key needs both its ID and its secret")
	case c.Token != "":
		return errors.New("temporary credentials would expire: schedule backups with a permanent bucket key")
	default:
		secrets = []admin.ResourceChange{
			{PutSecret: &admin.Secret{Name: names.KeyID, Value: c.KeyID}},
			{PutSecret: &admin.Secret{Name: names.Secret, Value: c.Secret}},
		}
	}

	for _, change := range secrets {
		if f.Automations, err = f.Automations.withResources(change); err != nil {
			return err
		}
	}
	return nil
}
