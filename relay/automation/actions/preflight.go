package actions

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Time limits for operations that a person waits for.
const (
	lookupTimeout = 3 * time.Second
	testTimeout   = 20 * time.Second
)

// BlockedAddresses returns the host:port pairs that an action's webhooks may not call
// until the settings allow them. It returns the same errors as Check.
func (s *Set) BlockedAddresses(ctx context.Context, a rules.Action) ([]string, error) {
	p, err := parse(a, nil)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	blocked := make([]string, len(p.webhookURLs))
	var lookups sync.WaitGroup
	for i, u := range p.webhookURLs {
		lookups.Go(func() {
			if d := (dialer{settings: s.options.Settings(), host: u.host, port: u.port}); d.isBlocked(ctx) {
				blocked[i] = net.JoinHostPort(canonicalHost(u.host), u.port)
			}
		})
	}
	lookups.Wait()
	slices.Sort(blocked)
	return slices.DeleteFunc(slices.Compact(blocked), func(target string) bool { return target == "" }), nil
}

// isBlocked predicts whether dial would refuse the host. A name that does not resolve is
// judged by its domain, because the device may be switched off.
func (d dialer) isBlocked(ctx context.Context) bool {
	if d.settings.allows(d.host, d.port) {
		return false
	}
	addrs, err := net.DefaultResolver.LookupNetIP(ctx, "ip", d.host)
	if err != nil {
		return isPrivateName(d.host)
	}
	// A public address does not settle it: a home server often has a public IPv6 address
	// on which it does not listen.
	allowed := func(addr netip.Addr) bool { return d.settings.allows(addr.String(), d.port) }
	return slices.ContainsFunc(addrs, isRestricted) && !slices.ContainsFunc(addrs, allowed)
}

// privateDomains are not in the public DNS, or are answered by home routers.
var privateDomains = []string{".local", ".localhost", ".lan", ".home", ".home.arpa", ".internal", ".fritz.box"}

func isPrivateName(host string) bool {
	host = canonicalHost(host)
	return !strings.Contains(host, ".") || slices.ContainsFunc(privateDomains, func(domain string) bool { return strings.HasSuffix(host, domain) })
}

// Test executes a rule's webhook or notify action once, as if event had matched in a
// stream, and describes the result in one line. It stores nothing. It returns the errors
// of Check and Do.
func (s *Set) Test(ctx context.Context, rule *rules.Rule, in store.Ref, event []byte) (string, error) {
	if err := s.Check(rule.Then); err != nil {
		return "", err
	}
	if name := rule.Then.Name; name != "webhook" && name != "notify" {
		return "", errors.New("only webhook and notify actions can be tested")
	}
	run, log, err := sampleRun(rule, in, event)
	if err != nil {
		return "", fmt.Errorf("invalid sample event: %w", err)
	}
	var title, warning string
	options := s.options
	options.Log = log
	options.Notify = func(_ context.Context, n Notification) error {
		title = n.Title
		return nil
	}
	options.Warn = func(_ context.Context, _ *store.RuleRun, text string) { warning = " Warning: " + text + "." }
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	output, err := New(options).Do(ctx, &Task{Run: run, Action: rule.Then, Rule: rule, Attempt: 1, Key: run.ID})
	if err != nil {
		return "", err
	}
	if output == nil {
		return fmt.Sprintf("Overview would show “%s”. No channel is selected.", title) + warning, nil
	}
	var result struct {
		Status   int      `json:"status"`
		Channels []string `json:"channels"`
	}
	switch {
	case json.Unmarshal(output, &result) != nil: // redaction turned the output into a string
		return "Sent." + warning, nil
	case result.Status != 0:
		return fmt.Sprintf("The server returned %d %s.", result.Status, http.StatusText(result.Status)), nil
	}
	return fmt.Sprintf("Sent “%s” to %s.", title, strings.Join(result.Channels, ", ")) + warning, nil
}

// PreviewAlert returns the alert that a rule would raise for a firing in a stream, as "title:
// text", and a warning if an expression fails. Both are empty for an action other than notify.
// It sends and stores nothing, and redacts secrets. It fails if the action is invalid or the
// firing's events cannot be read.
func (s *Set) PreviewAlert(ctx context.Context, rule *rules.Rule, in store.Ref, f automation.Firing) (alert, warning string, err error) {
	p, err := parse(rule.Then, nil)
	if err != nil {
		return "", "", err
	}
	notify, ok := p.action.(notifyAction)
	if !ok {
		return "", "", nil
	}

	options := s.options
	options.Warn = func(_ context.Context, _ *store.RuleRun, text string) { warning = text }
	run := store.RuleRun{
		Ref: in, ID: "preview", Rule: rule.Name, Scope: f.Scope, ScopeKey: f.ScopeKey,
		FiredSeq: f.Seq, Matched: f.Matched, Active: f.Active, CreatedAt: f.At,
	}
	a := &attempt{Set: New(options), Task: &Task{Run: run, Rule: rule}, redactor: options.Settings().redactor()}
	if err := a.bindVariables(ctx, p.usedVars); err != nil {
		return "", "", a.redactor.redactError(err)
	}

	// The message's title is already shortened, which could leave a part of a secret.
	title, _ := notify.title.evalLenient(a.vars)
	text := notify.message(ctx, a).text
	alert = a.redactor.redact(cmp.Or(title, rule.Name) + ": " + text)
	return alert, warning, nil
}

// sampleLog is a Log that holds one envelope.
type sampleLog []byte

func (l sampleLog) Record(context.Context, store.Ref, uint64) (r store.Record, err error) {
	r.Data = l
	return r, nil
}

// sampleRun returns a run that matched event, and a log that holds the event.
func sampleRun(rule *rules.Rule, in store.Ref, event []byte) (store.RuleRun, Log, error) {
	value, err := rules.Decode(event)
	if err != nil {
		return store.RuleRun{}, nil, err
	}
	publication, err := automation.DecodePublication(fmt.Appendf(nil, `{"event":%s}`, event))
	if err != nil {
		return store.RuleRun{}, nil, err
	}
	origin, err := automation.Origin(in.Name, automation.Actor{Kind: automation.User, ID: "owner"}, nil)
	if err != nil {
		return store.RuleRun{}, nil, err
	}
	scope := rules.Object{}
	for _, field := range rule.Scope.Fields {
		scope[field] = value
		for name := range strings.SplitSeq(field, ".") {
			object, _ := scope[field].(rules.Object)
			scope[field] = object[name]
		}
	}
	id, now := "test_"+rand.Text(), time.Now().UTC()
	run := store.RuleRun{Ref: in, ID: id, Rule: rule.Name, FiredSeq: 1, Matched: []uint64{1}, Chain: id, CreatedAt: now}
	if state, ok := rule.When.Pattern.(rules.StatePattern); ok {
		run.Active = new(state.Fire != rules.FireEnd)
	}
	run.Scope, err = automation.PlainJSON(scope)
	quoted := store.AppendID(nil, id)
	return run, sampleLog(store.AppendEnvelope(nil, 1, quoted, store.AppendTime(nil, now), origin, quoted, publication.Events[0].Event.JSON)), err
}
