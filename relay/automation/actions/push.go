package actions

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
)

const (
	// maxPushText is in bytes. ntfy accepts 8 KiB of JSON, and escaping can double the
	// title and the text.
	maxPushText = 3500

	// pushTimeout limits one delivery. Both services respond without waiting for the phone.
	pushTimeout = 20 * time.Second
)

// message is what a channel receives.
type message struct {
	title, text string
	footer      string // follows the text and is never cut
	priority    priority
}

// priority holds the values of one priority for each service.
type priority struct {
	ntfy   int // 0 is the server's default
	gotify int // 0 shows no notification, up to 3 is silent, and from 8 it pops up
}

var defaultPriority = priority{ntfy: 0, gotify: 5}

// parsePriority accepts the names and numbers that ntfy uses. An error comes with the
// default priority.
func parsePriority(text string) (priority, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "min", "1":
		return priority{ntfy: 1, gotify: 0}, nil
	case "low", "2":
		return priority{ntfy: 2, gotify: 2}, nil
	case "default", "3", "":
		return defaultPriority, nil
	case "high", "4":
		return priority{ntfy: 4, gotify: 8}, nil
	case "urgent", "max", "5":
		return priority{ntfy: 5, gotify: 10}, nil
	}
	return defaultPriority, fmt.Errorf("priority %.40q is not one of min, low, default, high, urgent, or 1 to 5", text)
}

// Push makes one attempt to deliver a message. It does not use the store.
func (s *Set) Push(ctx context.Context, c Channel, title, text string) error {
	return s.push(ctx, c, message{title: title, text: text, priority: defaultPriority})
}

// TestChannel sends a test message to the channel of a request.
func (s *Set) TestChannel(ctx context.Context, request admin.ChannelRequest) error {
	c, err := s.options.Settings().ResolveChannel(request)
	if err != nil {
		return err
	}
	return s.Push(ctx, c, "Test from Hearth", "This channel works.")
}

func (s *Set) push(ctx context.Context, c Channel, m message) error {
	w, err := c.webhook(m)
	if err != nil {
		return permanent("invalid_channel", err)
	}
	ctx, cancel := context.WithTimeout(ctx, pushTimeout)
	defer cancel()
	// The owner chose the server, so it is allowed, but only for this request.
	settings := Settings{
		Webhooks:     []string{net.JoinHostPort(w.url.host, w.url.port)},
		Certificates: s.options.Settings().Certificates,
		Secrets:      map[string]string{"topic": c.Topic, "token": c.Token},
	}
	a := &attempt{Set: s, Task: &Task{Key: rand.Text()}, settings: settings, redactor: settings.redactor(), vars: rules.Bind()}
	// Only the server's words can hold a secret, and the request redacts those. A short topic
	// would garble the rest.
	_, err = w.do(ctx, a)
	return err
}

// webhook returns the request that delivers a message. It uses the services' JSON form,
// because headers cannot carry all titles.
func (c Channel) webhook(m message) (webhookAction, error) {
	u, err := url.Parse(c.URL)
	if err := cmp.Or(c.Check(), c.Ready(), err); err != nil {
		return webhookAction{}, err
	}
	title := oneLine(m.title, maxTitle)
	text := strings.TrimSpace(clipText(m.text, maxPushText-len(m.footer)))
	// Gotify refuses an empty message, and ntfy replaces it with a placeholder.
	body := map[string]any{"title": title, "message": cmp.Or(text, title) + m.footer}

	path := "/"
	headers := make(map[string]textTemplate)
	if c.Type == admin.ChannelGotify {
		path = strings.TrimSuffix(strings.TrimRight(u.EscapedPath(), "/"), "/message") + "/message"
		body["priority"] = m.priority.gotify
		headers["X-Gotify-Key"] = literalText(c.Token)
	} else {
		body["topic"] = c.Topic
		if m.priority.ntfy != 0 {
			body["priority"] = m.priority.ntfy
		}
		if c.Token != "" {
			headers["Authorization"] = literalText("Bearer " + c.Token)
		}
	}

	origin := url.URL{Scheme: u.Scheme, Host: u.Host}
	return webhookAction{
		url:    urlTemplate{literalText(path), origin.String(), u.Hostname(), portOf(u)},
		method: http.MethodPost, headers: headers, body: constant{body},
		retryOn: []int{http.StatusNotFound}, // from a reverse proxy while the container is down
		receipt: func(body io.Reader) error { return c.readReceipt(u.Hostname(), body) },
	}, nil
}

func literalText(text string) textTemplate { return textTemplate{parts: []part{{literal: text}}} }

// readReceipt checks that a successful response is the stored message, and not a sign-in
// page or another service.
func (c Channel) readReceipt(host string, body io.Reader) error {
	text, err := io.ReadAll(io.LimitReader(body, maxCapture))
	if err != nil {
		return &Failure{Reason: "unreachable", Err: fmt.Errorf("%s did not complete its response: %w", host, err)}
	}

	service := "an ntfy"
	if c.Type == admin.ChannelGotify {
		service = "a Gotify"
		var receipt struct {
			ID uint64 `json:"id"`
		}
		if json.Unmarshal(text, &receipt) == nil && receipt.ID > 0 {
			return nil
		}
	} else {
		var receipt struct {
			ID    string `json:"id"`
			Event string `json:"event"`
		}
		if json.Unmarshal(text, &receipt) == nil && receipt.ID != "" && receipt.Event == "message" {
			return nil
		}
	}
	return permanentf("no_receipt", "%s is not %s server: it answered without a receipt; check the channel's URL and any sign-in page", host, service)
}
