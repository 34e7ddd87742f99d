package screentest

import (
	"context"
	"slices"

	"hearth/relay/admin"
)

// FakeFolders is a [admin.BasicFolders] that records the changes requested of it.
type FakeFolders struct {
	Folders  []admin.Folder
	Versions []admin.FileVersion
	Calls    []any // the main argument of each change
	Err      error // returned by each change
}

func (f *FakeFolders) record(call any) error {
	f.Calls = append(f.Calls, call)
	return f.Err
}

// List returns Folders.
func (f *FakeFolders) List() []admin.Folder { return f.Folders }

// Changed never signals.
func (f *FakeFolders) Changed() <-chan struct{} { return nil }

// Preview returns a fixed result.
func (f *FakeFolders) Preview(context.Context, string) (admin.FolderPreview, error) {
	return admin.FolderPreview{Stream: "notes", Files: 2, Bytes: 3000, Warnings: "line 1 matches nothing\nb\nc\nd"}, nil
}

// Add records r.
func (f *FakeFolders) Add(_ context.Context, r admin.FolderRequest) error { return f.record(r) }

// Pause records "pause DIR".
func (f *FakeFolders) Pause(dir string) error { return f.record("pause " + dir) }

// Resume records o.
func (f *FakeFolders) Resume(_ string, o admin.FolderResume) error { return f.record(o) }

// Remove records "remove DIR".
func (f *FakeFolders) Remove(_ context.Context, dir string) error { return f.record("remove " + dir) }

// Files returns the current Versions.
func (f *FakeFolders) Files(string) ([]admin.FileVersion, error) {
	return slices.DeleteFunc(slices.Clone(f.Versions), func(v admin.FileVersion) bool { return !v.Current }), nil
}

// History returns the Versions of path.
func (f *FakeFolders) History(_, path string) ([]admin.FileVersion, error) {
	return slices.DeleteFunc(slices.Clone(f.Versions), func(v admin.FileVersion) bool { return v.Path != path }), nil
}

// Restore records v.
func (f *FakeFolders) Restore(_ context.Context, _ string, v admin.FileVersion) (string, error) {
	return "", f.record(v)
}
