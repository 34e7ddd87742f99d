package browse

import (
	"bytes"

	"hearth/internal/base/escape"
)

// Severity is what a log line says of itself.
type Severity uint8

// Severities.
const (
	Routine Severity = iota
	Warning
	Failure
)

// maxLevelOffset is the number of bytes at the start of a text in which its level counts.
const maxLevelOffset = 512

// These are the words of syslog, zap, log4j and java.util.logging.
var (
	severityNames = []string{"level", "severity"}
	warningWords  = []string{"warn", "warning"}
	failureWords  = []string{"error", "err", "fatal", "severe", "crit", "critical", "alert", "emerg", "emergency", "panic", "dpanic"}
)

// pinoLevels holds the numbers of pino and bunyan. Other numbers do not count, because 4 is a
// warning for syslog, and fatal for Nextcloud.
var pinoLevels = map[string]Severity{"40": Warning, "50": Failure, "60": Failure}

// pinoLine holds the members that tell a line of pino or bunyan from the level of a tank or dimmer.
type pinoLine struct {
	severity                      Severity
	hasLevel, hasPID, hasHostname bool
}

// Severity returns the worst level or severity among the record's fields, at any depth outside lists.
// Without such a field, it returns the level in the record's text or message.
func (r Record) Severity() Severity {
	d := r.preview().document()
	switch d.syntax {
	case syntaxBinary:
		return Routine
	case syntaxText:
		return logfmtSeverity(d.source)
	}

	var worst, inMessage Severity
	hasLevel := false
	lines := map[string]pinoLine{} // by the path of their object
	new(walker).walk(d, func(f field) bool {
		nameAt := bytes.LastIndexByte(f.path, '.') + 1
		object, name := f.path[:nameAt], f.path[nameAt:]
		switch {
		case f.inList || len(f.path) > maxPathLen:
			return true
		case indexFold(severityNames, name) >= 0:
			hasLevel = true
			worst = max(worst, wordSeverity(f.value))
		case r.headline(f) >= 0:
			inMessage = max(inMessage, logfmtSeverity(f.value))
		}

		if line := lines[string(object)]; line.add(name, f.value) {
			lines[string(object)] = line
		}
		return worst != Failure
	})

	if !hasLevel {
		return inMessage
	}
	for _, line := range lines {
		if line.hasPID && line.hasHostname {
			worst = max(worst, line.severity)
		}
	}
	return worst
}

// add records a member, and reports whether it is one of the logger's own. Only the first level
// counts, because pino writes a level among the logged values as a second member of that name.
func (l *pinoLine) add(name, value []byte) bool {
	switch {
	case string(name) == "pid":
		l.hasPID = true
	case string(name) == "hostname":
		l.hasHostname = true
	case string(name) == "level" && !l.hasLevel:
		l.hasLevel = true
		l.severity = pinoLevels[string(value)]
	default:
		return false
	}
	return true
}

func wordSeverity(word []byte) Severity {
	word, _, _ = bytes.Cut(word, []byte("+")) // slog writes a level above ERROR as ERROR+4
	switch {
	case indexFold(failureWords, word) >= 0:
		return Failure
	case indexFold(warningWords, word) >= 0:
		return Warning
	default:
		return Routine
	}
}

// logfmtSeverity returns the first level outside quotes in a text such as `time=… level=ERROR msg=…`.
// The level must start the text or stand beside another pair, so "changed to level=error" has none.
func logfmtSeverity(text []byte) Severity {
	text = text[:min(len(text), maxLevelOffset)]
	if bytes.IndexByte(text, '=') < 0 {
		return Routine
	}

	var previous []byte
	for word, rest := cutWord(escape.StripColors(text)); len(word) > 0; word, rest = cutWord(rest) {
		name, value, ok := bytes.Cut(word, []byte("="))
		if !ok || indexFold(severityNames, name) < 0 {
			previous = word
			continue
		}

		next, _ := cutWord(rest)
		if previous == nil || isPair(previous) || isPair(next) {
			return wordSeverity(bytes.Trim(value, `"`))
		}
		break
	}
	return Routine
}

func isPair(word []byte) bool { return bytes.IndexByte(word, '=') > 0 }

// cutWord cuts text after its first word. White space within quotes does not end a word.
func cutWord(text []byte) (word, rest []byte) {
	text = trimSpace(text)
	n := 0
	for n < len(text) && text[n] > ' ' {
		if text[n] == '"' {
			n += tokenLen(text[n:])
		} else {
			n++
		}
	}
	return text[:n], text[n:]
}
