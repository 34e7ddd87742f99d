package devices

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2/canvas"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

func TestKeyIsShownInFull(t *testing.T) {
	h, d := openDialog(t, shared)
	key := h.AddKey("Notes")
	info := admin.ShareInfo{URL: "https://" + strings.Repeat("shelf-", 10) + "1.local:2452"}
	d.showKey(key, info)

	var shown strings.Builder
	for _, line := range uitest.FindAll[*canvas.Text](h.Dialog()) {
		shown.WriteString(line.Text)
	}
	for _, want := range []string{info.URL, key.Secret} {
		if !strings.Contains(shown.String(), want) {
			t.Errorf("the dialog shows %q, want all of %q", shown.String(), want)
		}
	}
}
