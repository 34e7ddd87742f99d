package systemevents

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/escape"
)

const (
	// problemRepeat is the minimum time between messages about one incident, even if it ends and returns.
	problemRepeat = 24 * time.Hour

	// problemRetry is the pause after a failed delivery.
	problemRetry = 5 * time.Minute

	// maxDaily is the number of messages with one title that a channel gets in a day. Each title
	// has its own count, so that failing rules cannot silence a failing disk.
	maxDaily = 5

	// maxMessage is the length of a message's text in bytes, before the note on maxDaily. ntfy takes 4 KiB.
	maxMessage = 3300

	// maxNewNames is the length of the list of new incidents in bytes.
	maxNewNames = 300

	timeLayout = "2 Jan 15:04 MST"
)

// messageLimit decides when one channel gets another message with one title. It uses the wall
// clock, because a day also passes while the computer sleeps.
type messageLimit struct {
	incidents map[string]time.Time // when each was last sent, by ID
	sent      []time.Time          // oldest first
	failed    time.Time            // the last failed delivery
	failure   string               // its error
}

// within reports whether t is less than d from now. The clock may have been set back.
func within(t time.Time, d time.Duration) bool { return clock.Now().Sub(t).Abs() < d }

// expire forgets the messages that are a day old, and with retry also the last failure. It reports
// whether nothing is left.
func (l *messageLimit) expire(retry bool) bool {
	maps.DeleteFunc(l.incidents, func(_ string, at time.Time) bool { return !within(at, problemRepeat) })
	l.sent = slices.DeleteFunc(l.sent, func(at time.Time) bool { return !within(at, problemRepeat) })
	if retry || !within(l.failed, problemRetry) {
		l.failed = time.Time{}
	}
	return len(l.sent) == 0 && !l.paused()
}

// pause notes a failed delivery.
func (l *messageLimit) pause(err error) {
	l.failed = clock.Now()
	l.failure = cause.Text(err)
}

// paused reports whether a recent failure postpones the next attempt.
func (l *messageLimit) paused() bool { return !l.failed.IsZero() }

// unsent returns the incidents of m that the channel has not been told about.
func (l *messageLimit) unsent(m Message) []Incident {
	return slices.DeleteFunc(slices.Clone(m.Incidents), func(i Incident) bool {
		_, sent := l.incidents[i.ID]
		return sent
	})
}

// allows reports whether m is due.
func (l *messageLimit) allows(m Message) bool {
	return len(l.sent) == 0 || len(l.sent) < maxDaily && len(l.unsent(m)) > 0
}

// text returns the text of m. It says why m follows a like message, and whether it is the last.
func (l *messageLimit) text(m Message) string {
	text := m.Text
	if len(l.sent) > 0 {
		text = describeNew(l.unsent(m)) + "\n" + text
	}
	text = escape.Abbreviate(text, maxMessage)

	if len(l.sent) == maxDaily-1 {
		next := l.sent[0].Add(problemRepeat).Local().Format(timeLayout)
		text += fmt.Sprintf("\nThis is the last message of this kind until %s or a restart, because the limit is %d a day. "+
			"Open Hearth or run hearth status to see further problems.", next, maxDaily)
	}
	return text
}

func describeNew(incidents []Incident) string {
	var names []string
	for _, i := range incidents {
		if i.Name != "" {
			names = append(names, "“"+i.Name+"”")
		}
	}
	if len(names) == 0 {
		return "This has happened again since the last message."
	}
	return "New since the last message: " + escape.Abbreviate(strings.Join(names, ", "), maxNewNames) + "."
}

// record notes that m was delivered. It covers all of its incidents, so they share one reminder.
func (l *messageLimit) record(m Message) {
	now := clock.Now()
	l.sent = append(l.sent, now)
	for _, i := range m.Incidents {
		l.incidents[i.ID] = now
	}
}
