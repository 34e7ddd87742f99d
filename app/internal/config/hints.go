package config

import (
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// invalidSetting adds a setting's name, its origin and a hint to err.
func (s Settings) invalidSetting(what, key string, origin admin.Origin, err error) error {
	hint := "start Hearth with another value"
	switch origin {
	case admin.OriginEnvironment:
		hint = "change or unset the corresponding HEARTH_ variable"
	case admin.OriginFile:
		hint = "change it in " + filepath.Join(s.Folder.Value, FileName)
		err = fmt.Errorf("%s: %w", s.Saved.location(key), err)
	}
	return cause.WithHint(fmt.Errorf("invalid %s from the %s: %w", what, origin, err), hint)
}

// Warnings describes settings that are accepted but are probably mistakes.
func (s Settings) Warnings() (warnings []string) {
	for _, warning := range s.Saved.warnings {
		warnings = append(warnings, filepath.Join(s.Folder.Value, FileName)+": "+warning)
	}
	if s.hosts.Value != nil {
		for _, warning := range unmatchable(s.Hosts()) {
			warnings = append(warnings, fmt.Sprintf("hosts from the %s: %s", s.hosts.Origin, warning))
		}
	}
	return warnings
}

// WarnUnknownKeys logs unknown keys in the settings file. They may be typos or belong to
// a newer version.
func (s Settings) WarnUnknownKeys(log *slog.Logger) {
	warnKeys(log, slices.Sorted(slices.Values(s.Saved.unknown)), slices.Sorted(maps.Keys(s.Saved.fields())))
	if k := s.Saved.Automations; k != nil {
		warnKeys(log.With("in", "automations"), k.Unknown, automationKeys)
	}
}

func warnKeys(log *slog.Logger, unknown, known []string) {
	for _, key := range unknown {
		if suggestion := nearest(key, known); suggestion != "" {
			log.Warn("unknown key in the settings file", "key", key, "meant", suggestion)
			continue
		}
		log.Warn("unknown key in the settings file", "key", key)
	}
}

// nearest returns the known word most similar to word, or "" without a close match.
func nearest(word string, known []string) string {
	best, bestDistance := "", max(2, len(word)/3)+1 // allow one edit per three letters
	if len(word) > 2*MaxNameBytes {
		return "" // too long to be a typo
	}
	for _, k := range known {
		if d := editDistance(strings.ToLower(word), k); d < bestDistance {
			best, bestDistance = k, d
		}
	}
	return best
}

// editDistance returns the Levenshtein distance between a and b.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		before := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := before
			if a[i] != b[j] {
				cost++
			}
			before = row[j+1]
			row[j+1] = min(row[j+1]+1, row[j]+1, cost)
		}
	}
	return row[len(b)]
}
