package server

import (
	"log/slog"

	"hearth/internal/base/input"
	"hearth/relay/admin/problem"
	"hearth/relay/datafolder"
)

// NoteStart records where a relay or link has started, or warns that its data folder is a copy.
// It also warns of an unknown time zone. The caller holds the folder's lock.
func NoteStart(folder string, log *slog.Logger) {
	if err := input.CheckZone(); err != nil {
		log.Warn("using UTC", "error", err)
	}
	if original := datafolder.Original(folder); original != "" {
		log.Warn("this data folder is a copy", "original", original, "advice", problem.KindOf(problem.CopiedFolder).Advice)
	}
	if err := datafolder.RecordPath(folder); err != nil { // a relay must also start on a full disk
		log.Warn("cannot record the data folder's path, by which Hearth recognizes its copies", "error", err)
	}
}
