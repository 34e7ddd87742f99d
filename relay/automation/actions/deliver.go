package actions

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/automation/outbox"
)

const (
	// slowChannel is how long later alerts of the scope wait for a channel's response.
	slowChannel = time.Second

	// lateAlert is the delay from which a message states when the alert was raised.
	lateAlert = 10 * time.Second
)

var (
	errQueued    = &Failure{Reason: "queued", Err: errors.New("earlier alerts of this rule are waiting")}
	errQueueFull = permanentf("queue_full", "%d earlier alerts of this rule are waiting; make it fire less often", outbox.MaxQueued)
)

// sendResult is the outcome of sending to one channel.
type sendResult struct {
	channel string
	err     error
}

// deliver stores a notification and sends its message to the channels that have neither accepted
// nor refused it. A failing destination does not delay the others. It records the progress in
// a.Delivery.
func (a *attempt) deliver(ctx context.Context, notification Notification, m message, channels []string) error {
	var earlier outbox.Delivery
	if a.Earlier.AlertID == notification.ID { // otherwise it belongs to another step
		earlier = a.Earlier
	}
	d := outbox.Delivery{AlertID: notification.ID, Stored: earlier.Stored, Channels: make(map[string]outbox.Status)}
	if raised := a.Run.CreatedAt; !raised.IsZero() && time.Since(raised) >= lateAlert {
		m.footer = "\n\nDelayed. This happened on " + raised.Local().Format("Mon 2 Jan 15:04:05 MST") + "."
	}

	results := make(chan sendResult, len(channels))
	errs := make(map[string]error)
	pending := 0
	for _, name := range channels {
		status := earlier.Channels[name]
		switch status.State {
		case outbox.Delivered:
		case outbox.Refused:
			errs[name] = permanent("refused", errors.New(status.Error))
		default:
			status = outbox.Status{State: outbox.Sending}
			pending++
			go func() { results <- sendResult{name, a.send(ctx, name, m)} }()
		}
		d.Channels[name] = status
	}

	var storeErr error
	if !d.Stored {
		storeErr = a.options.Notify(ctx, notification)
		d.Stored = storeErr == nil
	}

	timeout := time.After(slowChannel)
	for slow := false; pending > 0; {
		if slow && a.Slow != nil {
			a.Slow(d)
		}
		select {
		case r := <-results:
			pending--
			errs[r.channel] = r.err
			d.Channels[r.channel] = statusOf(r.err)
		case <-timeout:
			slow = true
		}
	}
	a.Delivery = d
	return mergeFailures(storeErr, channels, errs)
}

// send makes one attempt on a channel, unless its server is paused, or the attempt would
// overtake an earlier alert.
func (a *attempt) send(ctx context.Context, name string, m message) error {
	channel, ok := a.settings.Channels[name]
	if !ok {
		return permanent("invalid_channel", errUnknownChannel)
	}
	if a.Ahead != nil {
		switch ahead := a.Ahead(name); {
		case ahead >= outbox.MaxQueued:
			return errQueueFull
		case ahead > 0:
			return errQueued
		}
	}
	if a.Send == nil {
		return a.push(ctx, channel, m)
	}

	var err error
	status := a.Send(name, channel.server(), channel.Token, func() outbox.Status {
		err = a.push(ctx, channel, m)
		return statusOf(err)
	})
	if err == nil && status.State == outbox.Limited { // the server is paused
		return &Failure{Reason: "http_429", After: time.Duration(status.RetryAfter) * time.Second, Err: errors.New(status.Error)}
	}
	return err
}

// statusOf classifies the result of send.
func statusOf(err error) outbox.Status {
	if err == nil {
		return outbox.Status{State: outbox.Delivered}
	}
	s := outbox.Status{State: outbox.Retrying, Error: oneLine(cause.Text(err), maxExcerpt)}
	f, ok := errors.AsType[*Failure](err)
	if !ok {
		return s
	}

	s.RetryAfter = int(f.After / time.Second)
	switch {
	case f == errQueued:
		s = outbox.Status{State: outbox.Queued}
	case f.Permanent:
		s.State = outbox.Refused
	case f.Reason == "http_429":
		s.State = outbox.Limited
	}
	return s
}

// mergeFailures combines the errors of an attempt. The result is permanent only if all of
// them are.
func mergeFailures(storeErr error, channels []string, errs map[string]error) error {
	var messages []string
	merged := &Failure{Permanent: storeErr == nil}
	if storeErr != nil {
		messages = append(messages, cause.Text(storeErr))
	}
	for _, name := range channels {
		err := errs[name]
		if err == nil {
			continue
		}
		messages = append(messages, fmt.Sprintf("channel %q: %v", name, err))
		f, ok := errors.AsType[*Failure](err)
		merged.Permanent = merged.Permanent && ok && f.Permanent
		if ok {
			merged.Reason = f.Reason
			merged.After = max(merged.After, f.After)
		}
	}
	if len(messages) == 0 {
		return nil
	}
	merged.Err = errors.New(strings.Join(messages, "; "))
	return merged
}
