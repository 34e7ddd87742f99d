package folders

import (
	"testing"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
)

func TestWindowsNameIsNoIssue(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos", State: computer.FolderUpToDate})
	m.Folders[0].Warning = `names with ":" are synced, but never reach Windows. If you use Windows, rename "d/a:b" and any like it`
	s.Reload()

	uitest.WantText(t, s.View.content, "Up to date", `Names with ":" are synced`)
	if issues := Problems(m); len(issues) > 0 {
		t.Errorf("got the issues %v", issues)
	}
}
