package browse

import "testing"

func TestJournalText(t *testing.T) {
	for content, want := range map[string]string{
		`{"_PID":"7","MESSAGE":[27,91,51,50,109,117,112,27,91,48,109]}`: "MESSAGE up · _PID 7",
		`{ "MESSAGE" : [ 34, 195, 188, 34, 13 ] }`:                      `MESSAGE "ü"`,
		`{"MESSAGE":[1,2]}`:           "MESSAGE 1, 2",
		`{"MESSAGE":[200,65]}`:        "MESSAGE 200, 65",
		`{"MESSAGE":[65,321]}`:        "MESSAGE 65, 321",
		`{"note":"\"MESSAGE\":[65]"}`: `note "MESSAGE":[65]`,
		`sent "MESSAGE":[65]`:         `sent "MESSAGE":[65]`,
	} {
		record := entry(content)
		if got := record.WithJournalText().Row("").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if string(record.Content) != content {
			t.Errorf("the content has changed to %s", record.Content)
		}
	}
}
