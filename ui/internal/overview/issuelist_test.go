package overview

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// numberedIssues returns issues with the titles #0, #1 and so on.
func numberedIssues(severities ...shell.Severity) (list []shell.Issue) {
	for i, severity := range severities {
		list = append(list, shell.Issue{Severity: severity, Title: fmt.Sprint("#", i)})
	}
	return list
}

func wantIssues(t *testing.T, v *Screen, want string) {
	t.Helper()
	shown := regexp.MustCompile(`#\d|Show .*`).FindAllString(uitest.VisibleText(v.Content()), -1)
	if got := strings.Join(shown, " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFoldedIssues(t *testing.T) {
	v := openOverview(t, screentest.New(t)).View
	for want, severities := range map[string][]shell.Severity{
		"":                                 nil,
		"#0 #1 #2":                         {shell.Warning, shell.Warning, shell.Notice},
		"#0 #1 #2 Show 2 more issues":      {shell.Critical, shell.Warning, shell.Warning, shell.Warning, shell.Notice},
		"#0 #1 #2 #3":                      {shell.Critical, shell.Critical, shell.Critical, shell.Critical},
		"#0 #1 #2 #3 #4 Show 1 more issue": {shell.Critical, shell.Critical, shell.Alert, shell.Alert, shell.Alert, shell.Warning},
		"#3 #1 #2 Show 1 more issue":       {shell.Expected, shell.Reminder, shell.Notice, shell.Warning},
	} {
		v.SetStatus(v.health, numberedIssues(severities...))
		wantIssues(t, v, want)
	}
}

func TestUnfoldIssues(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "one")
	v := openOverview(t, h).View
	list := numberedIssues(shell.Warning, shell.Warning, shell.Warning, shell.Warning, shell.Notice)
	v.SetStatus(v.health, list)
	folded := v.relayRow.Position().Y

	uitest.TapText(t, v.Content(), "Show 2 more issues")
	if got := v.relayRow.Position().Y; got <= folded {
		t.Errorf("the cards stay at %v", got)
	}
	wantIssues(t, v, "#0 #1 #2 #3 #4 Show fewer")

	v.SetStatus(v.health, list[1:])
	wantIssues(t, v, "#1 #2 #3 #4 Show fewer")

	uitest.TapText(t, v.Content(), "Show fewer")
	wantIssues(t, v, "#1 #2 #3 Show 1 more issue")

	// A list that has become short folds again.
	uitest.TapText(t, v.Content(), "Show 1 more issue")
	v.SetStatus(v.health, list[:1])
	v.SetStatus(v.health, list)
	wantIssues(t, v, "#0 #1 #2 Show 2 more issues")
}
