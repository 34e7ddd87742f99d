package actions

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin"
)

const (
	// maxChannels limits the channels in the settings and in one action. They are sent to
	// concurrently.
	maxChannels = 20

	// maxChannelName and maxChannelURL are in bytes.
	maxChannelName = 64
	maxChannelURL  = 500

	// restoreHint explains the most likely reason for a missing secret.
	restoreHint = "enter it in Settings > Alerts, or with hearth channels add or hearth secrets add (unencrypted backups omit it)"
)

var (
	topicPattern = lazyregexp.New(`^[\w-]{0,64}$`)
	tokenPattern = lazyregexp.New(`^[[:graph:]]{0,500}$`)
)

// Channel is a push destination of the notify action. Topic and Token are secrets that
// rules cannot read.
type Channel struct {
	Type     string `json:"type"`               // "ntfy" or "gotify"
	URL      string `json:"url"`                // the server, which may be private
	Topic    string `json:"topic,omitempty"`    // ntfy only
	Token    string `json:"token,omitempty"`    // optional for ntfy
	Problems bool   `json:"problems,omitempty"` // also receives the relay's own problems
}

// Check validates a channel. It accepts missing secrets, so that a relay starts after a
// restore; see [Channel.Ready]. Errors never quote a value.
func (c Channel) Check() error {
	u, err := url.Parse(c.URL)
	switch {
	case c.Type != admin.ChannelNtfy && c.Type != admin.ChannelGotify:
		return errors.New(`the type must be "ntfy" or "gotify"`)
	case len(c.URL) > maxChannelURL:
		return fmt.Errorf("the server URL must be at most %d bytes", maxChannelURL)
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || !validTarget(net.JoinHostPort(u.Hostname(), portOf(u))):
		return errors.New("the server must be a URL that starts with https:// or http://")
	case u.User != nil || strings.ContainsAny(c.URL, "?#"):
		return errors.New("the server URL must not contain a password, ? or #; set the token separately")
	case c.Type == admin.ChannelNtfy && strings.Trim(u.Path, "/") != "":
		return errors.New("the server URL must not contain a path; set the topic separately")
	case c.Type == admin.ChannelGotify && c.Topic != "":
		return errors.New("a Gotify channel has no topic")
	case !topicPattern().MatchString(c.Topic):
		return errors.New("the topic must be at most 64 characters from A-Z, a-z, 0-9, - and _")
	case !tokenPattern().MatchString(c.Token):
		return errors.New("the token must be at most 500 ASCII characters, without spaces")
	}
	return nil
}

// server returns the host and port of a valid channel. Channels with the same result share a rate limit.
func (c Channel) server() string {
	u, err := url.Parse(c.URL)
	if err != nil {
		return c.URL
	}
	return net.JoinHostPort(strings.ToLower(u.Hostname()), portOf(u))
}

// Missing returns the required secret that the channel lacks: "topic", "token" or "".
func (c Channel) Missing() string {
	switch {
	case c.Type == admin.ChannelNtfy && c.Topic == "":
		return "topic"
	case c.Type == admin.ChannelGotify && c.Token == "":
		return "token"
	}
	return ""
}

// Ready returns an error with advice if a stored channel lacks a required secret.
func (c Channel) Ready() error {
	if secret := c.Missing(); secret != "" {
		return fmt.Errorf("the %s is missing: %s", secret, restoreHint)
	}
	return nil
}
