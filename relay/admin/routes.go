package admin

import (
	"context"
	"time"
)

// This file declares the operations of the topics that have no file of their own. A declaration
// has the route, the request and the response. Package adminhttp derives the handler from it, and
// the method below it is the client call.
// Operations with raw, streamed or partial responses have their routes in adminhttp.

// Limits of request bodies, in bytes.
const (
	maxSmallRequest = 4 << 10     // names, IDs and a few options
	maxText         = 1 << 20     // the source of a rule, or a typed event
	maxActionTest   = 4 * maxText // a rule together with its sample event
)

// Refusal codes other than the default.
const (
	codeChangeRefused  = "change_refused"
	codePairingRefused = "pairing_refused"
)

// Keys.

const keyNotFound = "no key has this ID"

type keyChange struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

var listKeys = declareQuery(Route{Pattern: "GET /keys"}, Owner.Keys)

// Keys implements [Owner].
func (c Client) Keys(ctx context.Context) ([]Key, error) {
	return listKeys.call(ctx, c, none{})
}

var addKey = declare(Route{Pattern: "POST /keys", MaxBody: maxSmallRequest, Code: codeChangeRefused}, Owner.AddKey)

// AddKey implements [Owner].
func (c Client) AddKey(ctx context.Context, request KeyRequest) (NewKey, error) {
	return addKey.call(ctx, c, request)
}

var renameKey = declareCommand(
	Route{Pattern: "POST /keys/rename", MaxBody: maxSmallRequest, Code: codeChangeRefused, NotFound: keyNotFound},
	func(o Owner, ctx context.Context, k keyChange) error { return o.RenameKey(ctx, k.ID, k.Name) },
)

// RenameKey implements [Owner].
func (c Client) RenameKey(ctx context.Context, id, name string) error {
	return renameKey.do(ctx, c, keyChange{ID: id, Name: name})
}

var revokeKey = declareCommand(
	Route{Pattern: "POST /keys/revoke", MaxBody: maxSmallRequest, Code: codeChangeRefused, NotFound: keyNotFound},
	func(o Owner, ctx context.Context, k keyChange) error { return o.RevokeKey(ctx, k.ID) },
)

// RevokeKey implements [Owner].
func (c Client) RevokeKey(ctx context.Context, id string) error {
	return revokeKey.do(ctx, c, keyChange{ID: id})
}

type adminChange struct {
	ID    string `json:"id"`
	Admin bool   `json:"admin"`
}

var setAdmin = declareCommand(
	Route{Pattern: "POST /keys/admin", MaxBody: maxSmallRequest, NotFound: keyNotFound},
	func(o Owner, ctx context.Context, a adminChange) error { return o.SetAdmin(ctx, a.ID, a.Admin) },
)

// SetAdmin implements [Owner].
func (c Client) SetAdmin(ctx context.Context, id string, admin bool) error {
	return setAdmin.do(ctx, c, adminChange{ID: id, Admin: admin})
}

type syncAlertChange struct {
	ID string `json:"id"`
	On bool   `json:"on"`
}

var setSyncAlert = declareCommand(
	Route{Pattern: "POST /keys/sync-alert", MaxBody: maxSmallRequest, NotFound: keyNotFound},
	func(o Owner, ctx context.Context, a syncAlertChange) error { return o.SetSyncAlert(ctx, a.ID, a.On) },
)

// SetSyncAlert implements [Owner].
func (c Client) SetSyncAlert(ctx context.Context, id string, on bool) error {
	return setSyncAlert.do(ctx, c, syncAlertChange{ID: id, On: on})
}

// Pairing.

type pairingID struct {
	ID string `json:"id"`
}

var shareInfo = declareQuery(Route{Pattern: "GET /sharing"}, Owner.ShareInfo)

// ShareInfo implements [Owner].
func (c Client) ShareInfo(ctx context.Context) (ShareInfo, error) {
	return shareInfo.call(ctx, c, none{})
}

var startPairing = declare(Route{Pattern: "POST /pairing", MaxBody: maxSmallRequest, Code: codePairingRefused}, Owner.StartPairing)

// StartPairing implements [Owner].
func (c Client) StartPairing(ctx context.Context, request PairingRequest) (Pairing, error) {
	return startPairing.call(ctx, c, request)
}

var getPairing = declare(
	Route{Pattern: "GET /pairing", Params: "id", NotFound: "the pairing code is no longer valid"},
	func(o Owner, ctx context.Context, p pairingID) (Pairing, error) { return o.Pairing(ctx, p.ID) },
)

// Pairing implements [Owner].
func (c Client) Pairing(ctx context.Context, id string) (Pairing, error) {
	return getPairing.call(ctx, c, pairingID{ID: id})
}

var cancelPairing = declareCommand(
	Route{Pattern: "POST /pairing/cancel", MaxBody: maxSmallRequest},
	func(o Owner, ctx context.Context, p pairingID) error { return o.CancelPairing(ctx, p.ID) },
)

// CancelPairing implements [Owner].
func (c Client) CancelPairing(ctx context.Context, id string) error {
	return cancelPairing.do(ctx, c, pairingID{ID: id})
}

// Hooks.

type hookName struct {
	Name string `json:"name"`
}

var listHooks = declareQuery(Route{Pattern: "GET /hooks"}, Owner.ListHooks)

// ListHooks implements [Owner].
func (c Client) ListHooks(ctx context.Context) ([]Hook, error) {
	return listHooks.call(ctx, c, none{})
}

var addHook = declare(Route{Pattern: "POST /hooks", MaxBody: maxSmallRequest, Code: codeChangeRefused}, Owner.AddHook)

// AddHook implements [Owner].
func (c Client) AddHook(ctx context.Context, spec HookSpec) (NewHook, error) {
	return addHook.call(ctx, c, spec)
}

var deleteHook = declareCommand(
	Route{Pattern: "POST /hooks/delete", MaxBody: maxSmallRequest, Code: codeChangeRefused},
	func(o Owner, ctx context.Context, h hookName) error { return o.DeleteHook(ctx, h.Name) },
)

// DeleteHook implements [Owner].
func (c Client) DeleteHook(ctx context.Context, name string) error {
	return deleteHook.do(ctx, c, hookName{Name: name})
}

var jobResults = declareQuery(Route{Pattern: "GET /jobs/results"}, Owner.JobResults)

// JobResults implements [Owner].
func (c Client) JobResults(ctx context.Context) (map[string]string, error) {
	return jobResults.call(ctx, c, none{})
}

var editJob = declare(Route{Pattern: "POST /jobs/edit"}, Owner.EditJob)

// EditJob implements [Owner].
func (c Client) EditJob(ctx context.Context, edit JobEdit) (time.Duration, error) {
	return editJob.call(ctx, c, edit)
}

// Events.

type publishRequest struct {
	Space string `json:"space"`
	Name  string `json:"name"`
	Event string `json:"event"`
}

type publishResponse struct {
	Position uint64 `json:"position"`
}

var publishEvent = declare(
	Route{Pattern: "POST /publish", MaxBody: maxText, Code: codeChangeRefused},
	func(o Owner, ctx context.Context, p publishRequest) (publishResponse, error) {
		position, err := o.PublishEvent(ctx, StreamRef{Space: p.Space, Name: p.Name}, p.Event)
		return publishResponse{Position: position}, err
	},
)

// PublishEvent implements [Owner].
func (c Client) PublishEvent(ctx context.Context, stream StreamRef, event string) (uint64, error) {
	response, err := publishEvent.call(ctx, c, publishRequest{Space: stream.Space, Name: stream.Name, Event: event})
	return response.Position, err
}

// Alerts and actions.

type ruleText struct {
	Text string `json:"text"`
}

var listAlerts = declareQuery(Route{Pattern: "GET /alerts"}, Owner.Alerts)

// Alerts implements [Owner].
func (c Client) Alerts(ctx context.Context) ([]Alert, error) {
	return listAlerts.call(ctx, c, none{})
}

var dismissAlerts = declareCommand(Route{Pattern: "POST /alerts/dismiss"}, Owner.DismissAlerts)

// DismissAlerts implements [Owner].
func (c Client) DismissAlerts(ctx context.Context, alerts []AlertRef) error {
	return dismissAlerts.do(ctx, c, alerts)
}

var catchUpAlerts = declareQuery(Route{Pattern: "POST /alerts/catch-up"}, Owner.CatchUpAlerts)

// CatchUpAlerts implements [Owner].
func (c Client) CatchUpAlerts(ctx context.Context) (done bool, err error) {
	return catchUpAlerts.call(ctx, c, none{})
}

type channelName struct {
	Name string `json:"name"`
}

var channelRules = declare(
	Route{Pattern: "GET /channels/rules", Params: "name"},
	func(o Owner, ctx context.Context, c channelName) ([]RuleRef, error) {
		return o.ChannelRules(ctx, c.Name)
	},
)

// ChannelRules implements [Owner].
func (c Client) ChannelRules(ctx context.Context, channel string) ([]RuleRef, error) {
	return channelRules.call(ctx, c, channelName{Name: channel})
}

var getResources = declareQuery(Route{Pattern: "GET /resources"}, Owner.Resources)

// Resources implements [Owner].
func (c Client) Resources(ctx context.Context) (Resources, error) {
	return getResources.call(ctx, c, none{})
}

var changeResources = declareCommand(Route{Pattern: "POST /resources"}, Owner.ChangeResources)

// ChangeResources implements [Owner].
func (c Client) ChangeResources(ctx context.Context, change ResourceChange) error {
	return changeResources.do(ctx, c, change)
}

var blockedAddresses = declare(
	Route{Pattern: "POST /actions/blocked", ReadOnly: true, MaxBody: maxText},
	func(o Owner, ctx context.Context, r ruleText) ([]string, error) {
		return o.BlockedAddresses(ctx, r.Text)
	},
)

// BlockedAddresses implements [Owner].
func (c Client) BlockedAddresses(ctx context.Context, rule string) ([]string, error) {
	return blockedAddresses.call(ctx, c, ruleText{Text: rule})
}

var testAction = declare(Route{Pattern: "POST /actions/test", MaxBody: maxActionTest}, Owner.TestAction)

// TestAction implements [Owner].
func (c Client) TestAction(ctx context.Context, test ActionTest) (string, error) {
	return testAction.call(ctx, c, test)
}

var testChannel = declareCommand(Route{Pattern: "POST /channels/test"}, Owner.TestChannel)

// TestChannel implements [Owner].
func (c Client) TestChannel(ctx context.Context, channel ChannelRequest) error {
	return testChannel.do(ctx, c, channel)
}
