package actions

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin"
)

// maxSecretLen limits a secret that is set by the owner, in bytes. Web servers
// refuse longer headers.
const maxSecretLen = 8 << 10

var (
	// secretName matches the names that an expression can write as secret.NAME.
	secretName = lazyregexp.New(`^[A-Za-z_]\w{0,63}$`)

	// hostPattern matches a name or an IP address, but no wildcard or network. It leaves the length
	// to maxHost, because compiling a counted class of all letters takes 8 MB at every start.
	hostPattern = lazyregexp.New(`^[\pL\w.:%-]+$`)
)

// maxHost is the longest name that DNS allows, in characters.
const maxHost = 253

// Resources describes the settings without revealing any secret.
func (s Settings) Resources() admin.Resources {
	r := admin.Resources{
		Addresses: append([]string{}, s.Webhooks...), Secrets: slices.AppendSeq([]string{}, maps.Keys(s.Secrets)), Channels: []admin.Channel{},
	}
	slices.Sort(r.Addresses)
	slices.Sort(r.Secrets)
	for _, name := range slices.Sorted(maps.Keys(s.Channels)) {
		c := s.Channels[name]
		channel := admin.Channel{Name: name, Type: c.Type, URL: c.URL, Problems: c.Problems}
		if err := c.Ready(); err != nil {
			channel.Warning = err.Error()
		}
		r.Channels = append(r.Channels, channel)
	}
	return r
}

// With validates a change and returns a copy with it applied.
func (s Settings) With(change admin.ResourceChange) (Settings, error) {
	s.Webhooks = slices.DeleteFunc(slices.Clone(s.Webhooks), func(target string) bool { return target == change.Disallow })
	s.Secrets, s.Channels = maps.Collect(maps.All(s.Secrets)), maps.Collect(maps.All(s.Channels))
	delete(s.Secrets, change.DeleteSecret)
	delete(s.Channels, change.DeleteChannel)
	for _, address := range change.Allow {
		host, port, err := parseAddress(address)
		if err != nil {
			return Settings{}, err
		}
		if !s.allows(host, port) {
			s.Webhooks = append(s.Webhooks, net.JoinHostPort(host, port))
		}
	}
	if secret := change.PutSecret; secret != nil {
		name := strings.TrimSpace(secret.Name)
		if s.Secrets[name] == "" && !secretName().MatchString(name) {
			return Settings{}, errors.New("the name must be 1 to 64 characters from A-Z, a-z, 0-9 and _, and not start with a digit")
		}
		if len(secret.Value) > maxSecretLen {
			return Settings{}, fmt.Errorf("a secret must be at most %d bytes", maxSecretLen)
		}
		s.Secrets[name] = secret.Value
	}
	if request := change.PutChannel; request != nil {
		channel, err := s.ResolveChannel(*request)
		if err != nil {
			return Settings{}, err
		}
		s.Channels[strings.TrimSpace(request.Name)] = channel
	}
	return s, s.Check()
}

// parseAddress parses host:port or a URL. The error does not quote it, because a URL may
// hold a token.
func parseAddress(text string) (host, port string, err error) {
	text = strings.TrimSpace(text)
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		text = net.JoinHostPort(u.Hostname(), portOf(u))
	}
	host, port, err = net.SplitHostPort(text)
	host = canonicalHost(host)
	validHost := hostPattern().MatchString(host) && utf8.RuneCountInString(host) <= maxHost
	if err != nil || !validTarget(text) || !validHost {
		return "", "", errors.New("the address must be one host with its port, such as 192.168.1.5:8123, or a URL")
	}
	return host, port, nil
}

// ResolveChannel returns the valid and complete channel that a request describes. It
// reuses stored secrets only for the same server, so that a request cannot redirect them.
func (s Settings) ResolveChannel(r admin.ChannelRequest) (Channel, error) {
	c := Channel{Type: r.Type, URL: strings.TrimSpace(r.URL), Topic: strings.TrimSpace(r.Topic), Token: strings.TrimSpace(r.Token), Problems: r.Problems}
	stored := s.Channels[strings.TrimSpace(r.Name)]
	if u, err := url.Parse(c.URL); err == nil && c.URL != stored.URL {
		// Move the secret out of a URL that was copied from the service.
		if topic := strings.Trim(u.Path, "/"); c.Type == admin.ChannelNtfy && (c.Topic == "" || c.Topic == topic) {
			c.Topic, u.Path = topic, ""
		} else if c.Type == admin.ChannelGotify {
			c.Token = cmp.Or(c.Token, u.Query().Get("token"))
			u.Path, u.RawQuery, u.Fragment = strings.TrimSuffix(u.Path, "/message"), "", ""
		}
		c.URL = u.String()
	}
	if c.URL = strings.TrimRight(c.URL, "/"); c.Type == stored.Type && c.URL == strings.TrimRight(stored.URL, "/") {
		c.Topic, c.Token = cmp.Or(c.Topic, stored.Topic), cmp.Or(c.Token, stored.Token)
	}
	if err := c.Check(); err != nil {
		return Channel{}, err
	}
	if secret := c.Missing(); secret != "" {
		return Channel{}, fmt.Errorf("enter the %s for this server", secret)
	}
	return c, nil
}
