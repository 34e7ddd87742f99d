package adminservice

import (
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

// absentDisk describes a folder that would protect the data if its disk were connected, or returns nil.
func absentDisk(s backup.State, awake time.Duration, covered []coveredFolder) *admin.AbsentDisk {
	if !s.Absent || s.Unlisted == nil || s.Failed != nil {
		return nil
	}

	s.Listed = true
	s.Unlisted = nil
	if !judgeKeys(judge(s, awake), s, covered).Protected {
		return nil
	}
	return &admin.AbsentDisk{Folder: s.Folder, NextBackup: s.Due.Round(time.Second), Due: !s.Due.After(clock.Now())}
}
