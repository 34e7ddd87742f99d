package screentest

import (
	"context"
	"slices"

	"hearth/relay/admin"
)

// FakeHistory adds the history and the notices of [admin.Folders] to [FakeFolders].
type FakeHistory struct {
	*FakeFolders
	unimplemented

	Detail   admin.FolderDetails
	OnRelay  []admin.RelayFolder
	Timeline []admin.FolderChange
	Plan     admin.RewindPlan
	Covers   admin.Coverage
	Surveys  int // calls of Joinable
	Settings admin.Traffic
	Away     bool
	Unlisted bool // the relay has not listed its folders yet
}

// unimplemented supplies the other methods, which panic. It is deep enough for FakeFolders to win.
type unimplemented struct{ admin.Folders }

// NewFakeHistory returns a fake with one folder.
func NewFakeHistory(f admin.Folder) *FakeHistory {
	return &FakeHistory{FakeFolders: &FakeFolders{Folders: []admin.Folder{f}}}
}

// Details returns Detail.
func (f *FakeHistory) Details(string) admin.FolderDetails { return f.Detail }

// Joinable returns OnRelay.
func (f *FakeHistory) Joinable() []admin.RelayFolder {
	f.Surveys++
	return f.OnRelay
}

// JoinableKnown returns the opposite of Unlisted.
func (f *FakeHistory) JoinableKnown() bool { return !f.Unlisted }

// CommandDirs returns the directories in OnRelay.
func (f *FakeHistory) CommandDirs() map[string]string {
	dirs := make(map[string]string)
	for _, folder := range f.OnRelay {
		dirs[folder.Stream] = folder.Dir
	}
	return dirs
}

// Join calls Add.
func (f *FakeHistory) Join(ctx context.Context, r admin.FolderRequest, _ admin.Chooser) error {
	return f.Add(ctx, r)
}

// Coverage returns Covers.
func (f *FakeHistory) Coverage(context.Context) (admin.Coverage, error) { return f.Covers, nil }

// Changes returns Timeline.
func (f *FakeHistory) Changes(string) ([]admin.FolderChange, error) {
	return slices.Clone(f.Timeline), f.Err
}

// PlanRewind returns Plan.
func (f *FakeHistory) PlanRewind(context.Context, string, admin.Rewind) (admin.RewindPlan, error) {
	return f.Plan, nil
}

// Rewind records w.
func (f *FakeHistory) Rewind(_ context.Context, _ string, w admin.Rewind, _ func(done, total uint64)) (admin.RewindPlan, error) {
	return f.Plan, f.record(w)
}

// DismissMassChanges records "dismiss DIR".
func (f *FakeHistory) DismissMassChanges(dir string) error { return f.record("dismiss " + dir) }

// Traffic returns Settings and Away.
func (f *FakeHistory) Traffic() (admin.Traffic, bool) { return f.Settings, f.Away }

// SetTraffic changes Settings, unless Err is set.
func (f *FakeHistory) SetTraffic(t admin.Traffic) error {
	if f.Err == nil {
		f.Settings = t
	}
	return f.Err
}
