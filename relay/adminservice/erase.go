package adminservice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/automation/hooks"
	"hearth/relay/automation/rules"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/store"
)

// PreviewErasure implements [admin.Reader].
func (sv StoreView) PreviewErasure(ctx context.Context, name admin.StreamRef) (admin.Erasure, error) {
	if name.Name == admin.RelayStream {
		return admin.Erasure{}, fmt.Errorf("%s cannot be erased, because the relay writes its system events there", name.Name)
	}

	ref := store.Ref(name)
	s, lookupErr := sv.store.Stream(ctx, ref)
	lookupErr = mapNotFound(lookupErr)
	blobDirs, err := sv.blobs.BlobDirs(ctx, ref, s)
	if err != nil {
		return admin.Erasure{}, err
	}
	if lookupErr != nil && (len(blobDirs) == 0 || !errors.Is(lookupErr, admin.ErrNotFound)) {
		return admin.Erasure{}, lookupErr
	}

	asides, err := maintenance.AsidesWith(ctx, sv.dir, ref)
	if err != nil {
		return admin.Erasure{}, err
	}

	backups := sv.backups.State()
	e := admin.Erasure{Entries: s.Head, Bytes: s.Bytes, BackupFolder: backups.Folder, BeforeRestore: asides}
	e.LinkedDatabase = datafolder.LinkedDatabase(sv.dir)
	for _, a := range blobDirs {
		e.Bytes += a.Bytes
	}

	// A folder of format 1 has no blobs, but every folder begins with a key entry.
	first, err := sv.store.Record(ctx, ref, 1)
	e.NoFolder = s.Kind == store.Events || err == nil && !seal.IsKeyEntry(first.Data)

	holding := func(state backup.State) (names []string) {
		for _, b := range slices.Concat(state.Kept, state.Damaged, state.Unrecorded) {
			if b.Made.Unix() >= s.CreatedAt.Unix() && !slices.Contains(b.Lacking, backup.Lacking(ref)) {
				names = append(names, b.Name)
			}
		}
		return names
	}
	e.Backups = holding(backups)
	e.OffsiteBackups = holding(sv.offsite.State())
	e.BackupExpiry = admin.DescribeExpiry(toBackups(backups), toBackups(sv.offsite.State()))

	err = sv.addUsers(ctx, ref, &e)
	return e, err
}

// addUsers adds the rules, schedules and hooks that use a stream to e.
func (sv StoreView) addUsers(ctx context.Context, ref store.Ref, e *admin.Erasure) error {
	all, _, rulesErr := sv.store.Rules(ctx, ref.Space)
	for _, r := range all {
		if !r.Archived && namesStream(r.Spec, ref.Name) {
			e.Rules = append(e.Rules, r.Name)
		}
	}
	e.StateRules = stateRules(all, ref)

	schedules, schedulesErr := sv.store.Schedules(ctx, ref.Space)
	for _, s := range schedules {
		if namesStream(s.Spec, ref.Name) {
			e.Schedules = append(e.Schedules, s.Name)
		}
	}

	stored, hooksErr := sv.store.Hooks(ctx)
	described, describeErr := hooks.Describe(stored)
	for _, h := range described {
		if store.Ref(h.Ref()) == ref {
			e.Hooks = append(e.Hooks, h.Name)
		}
	}
	return errors.Join(rulesErr, schedulesErr, hooksErr, describeErr)
}

// namesStream reports whether a rule or schedule reads a stream or publishes to it.
func namesStream(spec []byte, stream string) bool {
	decoded, _ := rules.Decode(spec) // an invalid one does not run
	object, _ := decoded.(rules.Object)
	streams, _ := object["streams"].(rules.List)
	return slices.Contains(streams, any(stream)) || hasAction(object["then"], "publish", func(params rules.Object) bool {
		return params["stream"] == stream
	})
}

// stateRules returns the names of the state rules that read a stream. It avoids [rules.Parse], which
// compiles expressions.
func stateRules(all []store.Rule, stream store.Ref) (names []string) {
	for _, r := range all {
		var spec struct {
			Streams []string `json:"streams"`
			When    struct {
				Pattern struct {
					Kind string `json:"kind"`
				} `json:"pattern"`
			} `json:"when"`
		}
		_ = json.Unmarshal(r.Spec, &spec) // an invalid rule does not run

		reads := r.Space == stream.Space && slices.Contains(spec.Streams, stream.Name)
		if reads && !r.Archived && spec.When.Pattern.Kind == "state" {
			names = append(names, r.Name)
		}
	}
	return names
}

// ErasedStreams implements [admin.Reader].
func (sv StoreView) ErasedStreams(ctx context.Context) (list []admin.ErasedStream, err error) {
	names, err := sv.store.ErasedNames(ctx)
	if err != nil || len(names) == 0 {
		return nil, err
	}

	all, _, err := sv.store.Rules(ctx, "")
	for ref, at := range names {
		list = append(list, admin.ErasedStream{StreamRef: admin.StreamRef(ref), Erased: at, StateRules: stateRules(all, ref)})
	}
	slices.SortFunc(list, func(a, b admin.ErasedStream) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
	return list, err
}

// ReleaseStream implements [admin.Editor].
func (e Editor) ReleaseStream(ctx context.Context, name admin.StreamRef) error {
	names, err := e.Store.ErasedNames(ctx)
	if err != nil {
		return err
	}
	if _, blocked := names[store.Ref(name)]; !blocked {
		return fmt.Errorf("the name %q is not blocked in space %q", name.Name, name.Space)
	}
	return e.Store.Release(ctx, store.Ref(name))
}
