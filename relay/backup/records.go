package backup

import (
	"context"
	"io"
	"iter"
	"slices"

	"hearth/relay/store"
	"hearth/relay/store/archive"
)

const (
	// streamPageSize is the number of streams listed per snapshot.
	streamPageSize = 256

	// commandPageSize is the number of commands, about 150 bytes each, read per snapshot.
	commandPageSize = 1000

	// maxOmitted limits the corrupt streams listed in the marker. The relay has the full
	// list.
	maxOmitted = 100

	// systemStream holds the relay's own events.
	systemStream = "_relay"
)

// writeArchive writes all records of a backup.
func (j *job) writeArchive(ctx context.Context, out io.Writer) error {
	manifest := archive.Manifest{
		Made: j.createdAt, Relay: j.Relay, Version: j.Version,
		Blobs: j.blobs.count, BlobBytes: j.blobs.size, Incremental: j.blobs.copies != nil,
		Packed: j.packs.neededSize() > 0,
	}
	if j.compressed {
		manifest.Compressed = true
		manifest.EntryBytes = j.entryBytes
	}

	omitted := make(map[store.Ref]bool)
	for _, d := range j.Source.Damaged() {
		omitted[d.Ref] = true
		manifest.Lacking = append(manifest.Lacking, d.Name)
		if len(j.omitted) < maxOmitted {
			j.omitted = append(j.omitted, Lacking{Space: d.Space, Name: d.Name})
		}
	}

	w, err := archive.NewWriter(out, manifest)
	if err != nil {
		return err
	}

	if j.Files != nil {
		files, err := j.Files(len(j.recipients) > 0)
		if err != nil {
			return err
		}
		for _, f := range files {
			if err := w.File(f); err != nil {
				return err
			}
		}
	}

	if err := writeLineage(w, j.lineage); err != nil {
		return err
	}

	if err := j.writeTypesAndCommands(ctx, w); err != nil {
		return err
	}

	for s, err := range allStreams(ctx, j.Source) {
		if err != nil {
			return err
		}
		if omitted[s.Ref] {
			continue
		}
		if s.Damage != nil {
			return s.Damage // detected during this attempt
		}
		if err := j.writeStream(ctx, w, s.Ref); err != nil {
			return err
		}
	}

	if err := j.writeRulesAndSchedules(ctx, w); err != nil {
		return err
	}
	return w.Close()
}

// allStreams yields the streams of a source, which it reads in short snapshots.
func allStreams(ctx context.Context, source Source) iter.Seq2[store.Stream, error] {
	return func(yield func(store.Stream, error) bool) {
		for after := (store.Ref{}); ; {
			streams, err := source.Streams(ctx, after, streamPageSize)
			if err != nil {
				yield(store.Stream{}, err)
				return
			}

			for _, s := range streams {
				after = s.Ref
				if !yield(s, nil) {
					return
				}
			}
			if len(streams) < streamPageSize {
				return
			}
		}
	}
}

// writeTypesAndCommands writes event types and stored command results. They are read
// before the streams: after a restore, a command may then run twice, but no result refers
// to a missing event.
func (j *job) writeTypesAndCommands(ctx context.Context, w *archive.Writer) error {
	types, err := j.Source.Types(ctx, "")
	if err != nil {
		return err
	}

	for _, t := range types {
		if err := w.Type(t); err != nil {
			return err
		}
	}

	for after := uint64(0); ; {
		commands, err := j.Source.Commands(ctx, after, commandPageSize)
		if err != nil {
			return err
		}

		for _, c := range commands {
			after = c.Seq
			if err := w.Command(c); err != nil {
				return err
			}
		}

		if len(commands) < commandPageSize {
			return nil
		}

		if err := j.throttle.pause(ctx); err != nil {
			return err
		}
	}
}

// writeRulesAndSchedules runs last, so that the backup has every rule that a stream's
// automation state refers to.
func (j *job) writeRulesAndSchedules(ctx context.Context, w *archive.Writer) error {
	rules, _, err := j.Source.Rules(ctx, "")
	if err != nil {
		return err
	}

	for _, rule := range rules {
		j.hasData = true
		versions, err := j.Source.RuleHistory(ctx, rule.Space, rule.Name, rule.Version+1, int(rule.Version))
		if err != nil {
			return err
		}
		for _, v := range slices.Backward(versions) {
			if err := w.Automation(store.AutomationRecord{Rule: &v}); err != nil {
				return err
			}
		}
		if err := j.throttle.pause(ctx); err != nil {
			return err
		}
	}

	schedules, err := j.Source.Schedules(ctx, "")
	if err != nil {
		return err
	}

	for _, s := range schedules {
		j.hasData = true
		if err := w.Automation(store.AutomationRecord{Schedule: &s}); err != nil {
			return err
		}
	}
	return nil
}

// writeStream writes a snapshot of a stream and its automation state. Concurrent appends
// are not included.
func (j *job) writeStream(ctx context.Context, w *archive.Writer, ref store.Ref) error {
	s, automation, err := j.Source.AutomationRecords(ctx, ref)
	if err != nil {
		return err
	}

	for _, p := range j.packs.needed(s) {
		if err := w.Pack(p); err != nil {
			return err
		}
	}

	if err := j.startStream(ctx, w, s); err != nil {
		return err
	}

	err = w.Entries(ctx, j.Source, s, func(r store.Segment) error { return j.step(ctx, r) })
	if err != nil {
		return err
	}

	for _, c := range automation {
		if err := w.Automation(c); err != nil {
			return err
		}
	}

	if s.Head > 0 && !s.WrittenAt.Before(j.latest.WrittenAt) {
		j.latest = s
	}
	j.hasData = j.hasData || s.Name != systemStream
	j.streams++
	j.entries += s.Head
	return j.throttle.pause(ctx)
}
