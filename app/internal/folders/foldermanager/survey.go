package foldermanager

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/wake"
	"hearth/internal/data/appstate"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

const (
	// A call of Joinable starts surveyRounds rounds, which outlast the 10 s between the calls of
	// a visible window.
	surveyInterval = 3 * time.Second
	surveyRounds   = 4

	// measureShare keeps the measuring of large folders below 1/20 of the time.
	measureShare = 20

	listTimeout = 5 * time.Second

	// refusalPause spares a relay that has refused the list.
	refusalPause = time.Hour
)

// Joinable implements [computer.Folders].
func (m *Manager) Joinable() []computer.RelayFolder {
	wake.Signal(m.wanted)
	return m.joinable(*m.listed.Load())
}

// JoinableKnown implements [computer.Folders].
func (m *Manager) JoinableKnown() bool { return m.joinableKnown.Load() }

// joinable leaves out the streams of this computer's folders, and those that a move has replaced.
func (m *Manager) joinable(streams []client.BlobStream) (list []computer.RelayFolder) {
	here := make(map[string]bool)
	var former []string
	for _, f := range m.List() {
		if f.State != computer.FolderOtherRelay {
			here[foldername.Base(f.Stream)] = true
			former = append(former, f.Former...)
		}
	}

	dirs := *m.commandDirs.Load()
	for _, s := range streams {
		if !here[foldername.Base(s.Name)] && !slices.Contains(former, s.Name) && latest(streams, s.Name) == s.Name {
			list = append(list, computer.RelayFolder{Name: foldername.Display(s.Name), Stream: s.Name, Size: s.Size, Dir: dirs[s.Name]})
		}
	}
	return list
}

// survey keeps the relay's list and the folders' summaries current while they are wanted.
func (m *Manager) survey() {
	var refused client.Relay
	var nextList, nextMeasure time.Time
	for rounds := 0; ; rounds-- {
		if rounds == 0 {
			select {
			case <-m.ctx.Done():
				return
			case <-m.wanted:
				rounds = surveyRounds
			}
		}

		if start := time.Now(); start.After(nextMeasure) {
			for _, f := range m.all() {
				f.measure()
				f.loadLeftOff()
			}
			nextMeasure = start.Add(measureShare * time.Since(start))
		}

		if relay := m.relay(); relay != refused || time.Now().After(nextList) {
			_, err := m.listStreams(m.ctx)
			if isRefusal(err) {
				refused = relay
				nextList = time.Now().Add(refusalPause)
			}
		}

		if !wake.Sleep(m.ctx, surveyInterval) {
			return
		}
	}
}

// isRefusal reports whether err means that the relay will not list its folders.
func isRefusal(err error) bool {
	return errors.Is(err, client.ErrNoBlobs) || errors.Is(err, client.ErrRevoked)
}

// relay returns the running relay or link, or the zero value.
func (m *Manager) relay() client.Relay {
	run, _ := attach.ReadRunFile(m.data) // the folders report the error
	if run == nil {
		return client.Relay{}
	}
	return client.Relay{URL: run.URL, AccessKey: run.Token}
}

// listStreams asks the relay for its folders, and remembers them. An unreachable relay has none.
func (m *Manager) listStreams(ctx context.Context) (streams []client.BlobStream, err error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	if relay := m.relay(); relay.URL != "" {
		streams, err = client.BlobStreams(ctx, relay)
	}
	streams = slices.DeleteFunc(streams, func(s client.BlobStream) bool { return s.Name == admin.RecoveryStream })

	dirs := m.CommandDirs()
	oldDirs := m.commandDirs.Swap(&dirs)
	old := m.listed.Swap(&streams)
	answered := err == nil || isRefusal(err)
	wasAnswered := m.joinableKnown.Swap(answered)
	if answered != wasAnswered || !slices.Equal(*old, streams) || !maps.Equal(*oldDirs, dirs) {
		wake.Signal(m.changed)
	}
	return streams, err
}

// CommandDirs implements [computer.Folders].
func (m *Manager) CommandDirs() map[string]string {
	dirs := make(map[string]string)
	synced, _ := foldersync.List(m.data) // the folders report the error
	for _, f := range synced {
		if _, err := m.find(f.Dir); err == nil { // the window syncs it
			continue
		}

		var chosen client.Relay
		byCommand, _ := appstate.ReadRequired(f.StateDir(), localrelay.RelayFile, &chosen)
		if byCommand && chosen.URL == "" {
			dirs[f.Stream] = f.Dir
		}
	}
	return dirs
}

// measure updates the folder's summary if it is outdated.
func (f *folder) measure() {
	wasCurrent := f.measured.Swap(true)
	if wasCurrent {
		return
	}

	summary, _ := foldersync.Summarize(f.options.Data, f.options.Dir) // the worker reports the error
	f.update(func(d *computer.Folder) { d.FolderSummary = summary })
}
