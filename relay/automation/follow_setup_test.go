package automation_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"hearth/relay/automation"
	"hearth/relay/guard"
)

// follower is a subscriber that records the bytes it receives.
type follower struct {
	*automation.Subscription
	welcome  automation.Welcome
	received []byte
}

// lengthPrefix is the frame header used in tests.
func lengthPrefix(dst []byte, size int) []byte {
	return append(strconv.AppendInt(dst, int64(size), 10), ':')
}

func (p *testService) follow(ctx context.Context, f automation.Follower) (*follower, error) {
	f.Caller, f.Lead = user, lengthPrefix
	if f.Room == nil {
		f.Room = guard.NewBudget(64 << 20)
	}
	f.Hello.Protocol = automation.Protocol
	s, w, err := p.Follow(ctx, f)
	return &follower{Subscription: s, welcome: w}, err
}

// step consumes the next batch. take chooses how many of its bytes to accept.
func (f *follower) step(ctx context.Context, take func(int) int) error {
	frames, err := f.Next(ctx)
	if err != nil {
		return err
	}
	n := take(len(frames))
	f.received = append(f.received, frames[:n]...)
	f.received = append(f.received, f.Taken(n)...)
	return nil
}

func takeAll(n int) int { return n }

// until consumes frames until done returns true.
func (f *follower) until(ctx context.Context, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for !done() {
		select {
		case <-f.News():
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := f.step(ctx, takeAll); err != nil {
			return err
		}
	}
	return nil
}

// frame is a parsed event or replay_complete frame.
type frame struct {
	kind   string
	seq    uint64 // event only
	upTo   uint64 // replay_complete only
	cursor string
	event  []byte
}

// frames parses the received bytes, which must end on a frame boundary.
func (f *follower) frames() (list []frame, err error) {
	for rest := f.received; len(rest) > 0; {
		digits, body, ok := bytes.Cut(rest, []byte(":"))
		size, err := strconv.Atoi(string(digits))
		if !ok || err != nil || size > len(body) {
			return nil, fmt.Errorf("invalid frame: %.80q", rest)
		}
		one, err := parseFrame(body[:size])
		if err != nil {
			return nil, err
		}
		list = append(list, one)
		rest = body[size:]
	}
	return list, nil
}

// parseFrame parses a frame much faster than a general JSON decoder.
func parseFrame(text []byte) (frame, error) {
	parts := [...]string{`{"type":"event","seq":`, `,"id":`, `,"event":`, `,"cursor":"`}
	if bytes.HasPrefix(text, []byte(`{"type":"replay_complete"`)) {
		var f struct {
			UpTo   uint64 `json:"up_to_seq"`
			Cursor string `json:"cursor"`
		}
		err := json.Unmarshal(text, &f)
		return frame{kind: "replay_complete", upTo: f.UpTo, cursor: f.Cursor}, err
	}
	rest, isEvent := bytes.CutPrefix(text, []byte(parts[0]))
	seq, rest, hasID := bytes.Cut(rest, []byte(parts[1]))
	_, event, hasEvent := bytes.Cut(rest, []byte(parts[2]))
	n, err := strconv.ParseUint(string(seq), 10, 64)
	if !isEvent || !hasID || !hasEvent || err != nil || !bytes.HasSuffix(event, []byte("}")) {
		return frame{}, fmt.Errorf("invalid frame: %.200q", text)
	}
	f := frame{kind: "event", seq: n, event: bytes.TrimSuffix(event, []byte("}"))}
	if at := bytes.LastIndex(event, []byte(parts[3])); at >= 0 {
		f.event, f.cursor = event[:at], string(event[at+len(parts[3]):len(event)-len(`"}`)])
	}
	return f, nil
}
