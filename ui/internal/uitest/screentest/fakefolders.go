package screentest

import (
	"context"
	"slices"

	"hearth/relay/admin/computer"
)

// FakeFolders is an [computer.Folders] that records the changes requested of it.
type FakeFolders struct {
	unimplemented

	Folders  []computer.Folder
	Versions []computer.FileVersion
	Calls    []any // the main argument of each change
	Err      error // returned by each change

	OnRelay  []computer.RelayFolder
	Timeline []computer.FolderChange
	Plan     computer.RewindPlan
	Covers   computer.Coverage
	Surveys  int // calls of Joinable
	Settings computer.Traffic
	Away     bool
	Unlisted bool // the relay has not listed its folders yet
}

func (f *FakeFolders) record(call any) error {
	f.Calls = append(f.Calls, call)
	return f.Err
}

// List returns Folders.
func (f *FakeFolders) List() []computer.Folder { return f.Folders }

// Changed never signals.
func (f *FakeFolders) Changed() <-chan struct{} { return nil }

// Preview returns a fixed result.
func (f *FakeFolders) Preview(context.Context, string) (computer.FolderPreview, error) {
	return computer.FolderPreview{Stream: "notes", Files: 2, Bytes: 3000, Warnings: "line 1 matches nothing\nb\nc\nd"}, nil
}

// Add records r.
func (f *FakeFolders) Add(_ context.Context, r computer.FolderRequest) error { return f.record(r) }

// Pause records "pause DIR".
func (f *FakeFolders) Pause(dir string) error { return f.record("pause " + dir) }

// Resume records o.
func (f *FakeFolders) Resume(_ string, o computer.FolderResume) error { return f.record(o) }

// Remove records "remove DIR".
func (f *FakeFolders) Remove(_ context.Context, dir string) error { return f.record("remove " + dir) }

// Files returns the current Versions.
func (f *FakeFolders) Files(string) ([]computer.FileVersion, error) {
	return slices.DeleteFunc(slices.Clone(f.Versions), func(v computer.FileVersion) bool { return !v.Current }), nil
}

// History returns the Versions of path.
func (f *FakeFolders) History(_, path string) ([]computer.FileVersion, error) {
	return slices.DeleteFunc(slices.Clone(f.Versions), func(v computer.FileVersion) bool { return v.Path != path }), nil
}

// Restore records v.
func (f *FakeFolders) Restore(_ context.Context, _ string, v computer.FileVersion) (string, error) {
	return "", f.record(v)
}

// unimplemented supplies the other methods, which panic. The wrapper frees the name Folders.
type unimplemented struct{ computer.Folders }

// NewFakeFolders returns a fake with one folder.
func NewFakeFolders(f computer.Folder) *FakeFolders {
	return &FakeFolders{Folders: []computer.Folder{f}}
}

// Directories returns an empty listing.
func (f *FakeFolders) Directories(string) (computer.Listing, error) {
	return computer.Listing{Due: func([]string) int64 { return 0 }}, nil
}

// Joinable returns OnRelay.
func (f *FakeFolders) Joinable() []computer.RelayFolder {
	f.Surveys++
	return f.OnRelay
}

// JoinableKnown returns the opposite of Unlisted.
func (f *FakeFolders) JoinableKnown() bool { return !f.Unlisted }

// CommandDirs returns the directories in OnRelay.
func (f *FakeFolders) CommandDirs() map[string]string {
	dirs := make(map[string]string)
	for _, folder := range f.OnRelay {
		dirs[folder.Stream] = folder.Dir
	}
	return dirs
}

// Join calls Add.
func (f *FakeFolders) Join(ctx context.Context, r computer.FolderRequest, _ computer.Chooser) error {
	return f.Add(ctx, r)
}

// Coverage returns Covers.
func (f *FakeFolders) Coverage(context.Context) (computer.Coverage, error) { return f.Covers, nil }

// Changes returns Timeline.
func (f *FakeFolders) Changes(string) ([]computer.FolderChange, error) {
	return slices.Clone(f.Timeline), f.Err
}

// PlanRewind returns Plan.
func (f *FakeFolders) PlanRewind(context.Context, string, computer.Rewind) (computer.RewindPlan, error) {
	return f.Plan, nil
}

// Rewind records w.
func (f *FakeFolders) Rewind(_ context.Context, _ string, w computer.Rewind, _ func(done, total uint64)) (computer.RewindPlan, error) {
	return f.Plan, f.record(w)
}

// DismissMassChanges records "dismiss DIR".
func (f *FakeFolders) DismissMassChanges(dir string) error { return f.record("dismiss " + dir) }

// Traffic returns Settings and Away.
func (f *FakeFolders) Traffic() (computer.Traffic, bool) { return f.Settings, f.Away }

// SetTraffic changes Settings, unless Err is set.
func (f *FakeFolders) SetTraffic(t computer.Traffic) error {
	if f.Err == nil {
		f.Settings = t
	}
	return f.Err
}
