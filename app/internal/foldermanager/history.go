package foldermanager

import (
	"context"

	"hearth/app/internal/foldersync"
	"hearth/relay/console"
)

// Files implements [console.Folders].
func (m *Manager) Files(dir string) ([]console.FileVersion, error) {
	return convertVersions(foldersync.Files(m.data, dir))
}

// History implements [console.Folders].
func (m *Manager) History(dir, path string) ([]console.FileVersion, error) {
	return convertVersions(foldersync.History(m.data, dir, path))
}

// Restore implements [console.Folders].
func (m *Manager) Restore(ctx context.Context, dir string, v console.FileVersion) (kept string, err error) {
	f, err := m.find(dir)
	if err != nil {
		return "", err
	}
	o, err := f.withSecrets(ctx, "")
	if err != nil {
		return "", err
	}
	return foldersync.Restore(ctx, o, v.Path, v.Number)
}

func convertVersions(versions []foldersync.Version, err error) ([]console.FileVersion, error) {
	list := make([]console.FileVersion, len(versions))
	for i, v := range versions {
		list[i] = console.FileVersion(v)
	}
	return list, err
}
