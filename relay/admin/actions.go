package admin

import "context"

// ActionSettings manages the addresses, secrets and channels that rule actions may use.
// Errors are user-facing. [Relay.Changes] also signals changes to them.
type ActionSettings interface {
	// Resources returns the current settings, without any secret, topic or token.
	Resources(ctx context.Context) (Resources, error)

	// ChangeResources saves a change and applies it immediately, completely or not at all.
	ChangeResources(ctx context.Context, change ResourceChange) error
}

// ActionTester tries actions and channels without saving anything. Errors are user-facing.
type ActionTester interface {
	// BlockedAddresses returns the private addresses, as host:port, that a rule's webhooks
	// call and that are not allowed yet. It resolves names. The rule is JSON or YAML;
	// invalid text yields a *TextError.
	BlockedAddresses(ctx context.Context, rule string) ([]string, error)

	// TestAction executes a rule's webhook or notify action once and returns a one-line
	// result. It creates no run and no alert. Invalid text yields a *TextError.
	TestAction(ctx context.Context, test ActionTest) (string, error)

	// TestChannel sends a test message through a channel as it would be after saving.
	TestChannel(ctx context.Context, channel ChannelRequest) error
}

// ActionTest describes a test of a rule's action.
type ActionTest struct {
	In    StreamRef `json:"in"`              // used if the rule names no streams
	Rule  string    `json:"rule"`            // JSON or YAML
	Event string    `json:"event,omitempty"` // sample event as a JSON object; default: {"type":"test"}
}

// Resources lists what rule actions may use. All lists are sorted.
type Resources struct {
	Addresses []string  `json:"addresses"` // private addresses that webhooks may call, as host:port
	Secrets   []string  `json:"secrets"`   // names only
	Channels  []Channel `json:"channels"`
}

// ResourceChange updates Resources. Zero fields change nothing.
type ResourceChange struct {
	Allow         []string        `json:"allow,omitempty"` // host:port, or a URL
	Disallow      string          `json:"disallow,omitempty"`
	PutSecret     *Secret         `json:"put_secret,omitempty"`
	DeleteSecret  string          `json:"delete_secret,omitempty"`
	PutChannel    *ChannelRequest `json:"put_channel,omitempty"`
	DeleteChannel string          `json:"delete_channel,omitempty"`
}

// Secret is a named value that rules can send.
type Secret struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Channel types.
const (
	ChannelNtfy   = "ntfy"
	ChannelGotify = "gotify"
)

// Channel describes a push destination of the notify action.
type Channel struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	URL      string `json:"url"`               // the server
	Problems bool   `json:"problems"`          // also receives the relay's own problems
	Warning  string `json:"warning,omitempty"` // why the channel cannot deliver
}

// ChannelRequest creates or updates a channel. An empty Topic or Token keeps the stored
// one, unless the type or the server changes.
type ChannelRequest struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	URL      string `json:"url"` // may include an ntfy topic or a Gotify token
	Topic    string `json:"topic,omitempty"`
	Token    string `json:"token,omitempty"`
	Problems bool   `json:"problems"`
}
