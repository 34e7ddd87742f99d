package browse

import "bytes"

// Severity is what a log line says of itself.
type Severity uint8

// Severities.
const (
	Routine Severity = iota
	Warning
	Failure
)

// These are the words of syslog, zap, log4j and java.util.logging. Numbers do not count, because
// 4 is a warning for syslog, fatal for Nextcloud, and a dimmer's level elsewhere.
var (
	severityNames = []string{"level", "severity"}
	warningWords  = []string{"warn", "warning"}
	failureWords  = []string{"error", "err", "fatal", "severe", "crit", "critical", "alert", "emerg", "emergency", "panic", "dpanic"}
)

// Severity returns the worst level or severity among the record's fields, at any depth outside lists.
func (r Record) Severity() Severity {
	worst := Routine
	r.preview().walkIndexed(func(f field) bool {
		name := f.path[bytes.LastIndexByte(f.path, '.')+1:]
		switch {
		case f.inList || indexFold(severityNames, name) < 0:
		case indexFold(failureWords, f.value) >= 0:
			worst = Failure
		case indexFold(warningWords, f.value) >= 0:
			worst = Warning
		}
		return worst != Failure
	})
	return worst
}
