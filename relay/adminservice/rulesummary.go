package adminservice

import (
	"encoding/json"
	"sync"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/automation/describe"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// maxSummaryLen limits the summary of a rule or schedule, in characters.
const maxSummaryLen = 1000

// ruleSummary is the stream-independent part of a rule version.
type ruleSummary struct {
	admin.Rule // Text and Streams are unset

	streams    []string
	fromStart  bool   // the rule also evaluates events older than itself
	parseError string // set if the stored rule is invalid
}

// summaryCache caches the summaries of active rules, so that each version is parsed once.
// The zero value is ready to use.
type summaryCache struct {
	mu    sync.Mutex
	rules map[admin.RuleRef]*ruleSummary
}

// refresh returns summaries of the active rules in list and evicts all others.
func (c *summaryCache) refresh(list []store.Rule) []*ruleSummary {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous := c.rules
	c.rules = make(map[admin.RuleRef]*ruleSummary, len(list))
	summaries := make([]*ruleSummary, 0, len(list))
	for _, r := range list {
		if !r.Archived {
			summaries = append(summaries, c.put(previous, r))
		}
	}
	return summaries
}

// get returns the summary of an active rule.
func (c *summaryCache) get(r store.Rule) *ruleSummary {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rules == nil {
		c.rules = make(map[admin.RuleRef]*ruleSummary)
	}
	return c.put(c.rules, r)
}

// put caches r's summary, reusing the one in previous if r is unchanged. The caller holds
// c.mu.
func (c *summaryCache) put(previous map[admin.RuleRef]*ruleSummary, r store.Rule) *ruleSummary {
	ref := admin.RuleRef{Space: r.Space, Name: r.Name}
	summary := previous[ref]
	if summary == nil || summary.Version != r.Version || !summary.ChangedAt.Equal(r.At) {
		summary = summarize(ref, r.Version, r.At, r.Spec)
	}
	c.rules[ref] = summary
	return summary
}

func summarize(ref admin.RuleRef, version uint64, at time.Time, spec []byte) *ruleSummary {
	summary := &ruleSummary{RuleRef: ref, Version: version, ChangedAt: at}
	rule, err := rules.Parse(spec)
	if err != nil { // stored by a version with a different rule syntax
		summary.parseError = err.Error()
		var partial struct {
			Streams []string `json:"streams"`
		}
		_ = json.Unmarshal(spec, &partial) // on failure the rule is listed without streams
		summary.streams = partial.Streams
		return summary
	}
	summary.Description, summary.On, summary.Action = rule.Description, rule.Enabled, rule.Then.Name
	summary.Summary = render.Line(describe.Rule(rule), maxSummaryLen)
	summary.Timed = rule.SelectsTicks()
	summary.streams, summary.fromStart = rule.Streams, rule.Start == rules.StartBeginning
	return summary
}
