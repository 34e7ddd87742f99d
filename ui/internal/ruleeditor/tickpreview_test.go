package ruleeditor

import (
	"testing"
	"time"

	"hearth/relay/admin"
)

func TestWarnsOfDroppedTick(t *testing.T) {
	now := time.Date(2027, 1, 1, 7, 10, 0, 0, time.UTC)
	eight := now.Add(50 * time.Minute)

	for _, test := range []struct {
		text  string
		next  time.Time
		warns bool
	}{
		{`{"cron": "0 8 * * *", "every": null}`, eight.Add(23 * time.Hour), true},
		{`{"cron": "0 8 * * *", "every": null}`, eight.Add(time.Hour), false},
		{`{"cron": null, "every": "PT1H"}`, eight.Add(23 * time.Hour), false},
	} {
		warning := droppedTickWarning(admin.Schedule{Text: test.text, Next: eight}, test.next, now)
		if (warning != nil) != test.warns {
			t.Errorf("%+v: warning = %v", test, warning)
		}
	}
}
