package accesstest

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/archivetest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

func TestRevocationEndsConnections(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{SystemEvents: []automation.SystemEventKind{automation.Devices}})
	key, other := f.addKey(admin.KeyRequest{Name: "laptop"}), f.addKey(admin.KeyRequest{Name: "phone"})
	const wait = "GET /v1/wait?watch=notes&timeout=60"
	responses := make(chan response, 4)
	upload, uploader := io.Pipe()
	defer uploader.Close()
	go func() { responses <- read(f.open(key.Secret, "POST "+house+"/events", upload)) }()
	io.WriteString(uploader, `{"type":`)
	go func() { responses <- f.do(key.Secret, "POST "+house+"/claims", `{"worker":"w","wait":60}`) }()
	go func() { responses <- f.do(key.Secret, wait, "") }()
	go func() { responses <- f.do(key.Secret, wait, "", "Connection", "close") }()
	byHeader, byHello, unaffected := f.follow(header(key.Secret), ""), f.follow(nil, key.Secret), f.follow(nil, other.Secret)
	mcpEvents, err := f.open(key.Secret, "GET /mcp", nil, f.session(key.Secret)...)
	f.check(err)
	relaytest.Eventually(t, "open connections", func() bool {
		o, _ := f.Owner().Overview(f.ctx)
		return o.Waiting == 2 && f.keys()[0].Waiting == 5 // two polls, two sockets and MCP
	})

	f.check(f.Owner().RevokeKey(f.ctx, key.ID))
	for i := range cap(responses) {
		if i == cap(responses)-1 {
			io.WriteString(uploader, `"late"}`)
			uploader.Close()
		}
		if r := f.want(<-responses, 401, "revoked"); r.header.Get("WWW-Authenticate") == "" {
			t.Error("401 without WWW-Authenticate")
		}
	}
	f.want(f.command(unaffected, publishCommand), 200, `"seq":1`)
	f.want(f.readUntil(byHeader, `"actor"`), 4401, "revoked")
	f.want(f.readUntil(byHello, `"actor"`), 4401, "revoked")
	f.want(read(mcpEvents, nil), 200, "")
	unaffected.CloseNow()
	relaytest.Eventually(t, "the MCP session to end", func() bool { return f.keys()[0].Waiting == 0 })
	for _, event := range []string{"device_paired", "key_revoked"} {
		relaytest.Eventually(t, event, func() bool {
			return strings.Contains(f.do("", "GET /reflex/v1/streams/_relay/events", "").body, event+`","key":"`+key.ID+`","name":"laptop"`)
		})
	}

	relaytest.Eventually(t, "the socket's final traffic", func() bool { return f.keys()[1].Waiting == 0 })
	before := f.keys()[1]
	f.Stop(t)
	f = start(t, dir, relay.Options{})
	saved, _ := f.Owner().Refusals(f.ctx)
	f.want(f.do(key.Secret, "GET /v1/streams/notes/entries", ""), 401, "revoked")
	if refusals, _ := f.Owner().Refusals(f.ctx); len(refusals) != len(saved)+1 || refusals[0].Key != key.ID {
		t.Errorf("refusals = %+v, want a new one with key %s", refusals, key.ID)
	}
	if after := f.keys()[1]; after.LastSeen.IsZero() || after.Traffic != before.Traffic || after.Traffic < uint64(len(publishCommand)) {
		t.Errorf("usage after a restart = %+v, want %+v", after, before)
	}
}

// No timer fires when the clock jumps, so the socket learns of the expiry only with the event.
func TestEndedKeyGetsNoLastEvent(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	key := f.addKey(admin.KeyRequest{Name: "guest", Expires: time.Now().Add(time.Hour)})
	socket := f.follow(header(key.Secret), "")
	f.want(f.readUntil(socket, "replay_complete"), 200, "")

	testhook.ClockOffset.Store(int64(2 * time.Hour))
	defer testhook.ClockOffset.Store(0)
	f.want(f.do("", "POST "+house+"/events", `{"type":"a"}`), 200, "")
	f.want(f.readUntil(socket, `"actor"`), 4401, "expired")
}

func TestRevocationRefusesStartedAppend(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	key := f.addKey(admin.KeyRequest{Name: "laptop"})
	upload, uploader := io.Pipe()
	defer uploader.Close()
	result := make(chan response, 1)
	go func() { result <- read(f.open(key.Secret, "POST "+notes, upload)) }()
	body := batch("late")
	io.WriteString(uploader, body[:1])
	relaytest.Eventually(t, "the request to be admitted", func() bool { return !f.keys()[0].LastSeen.IsZero() })

	f.check(f.Owner().RevokeKey(f.ctx, key.ID))
	io.WriteString(uploader, body[1:])
	uploader.Close()
	f.want(<-result, 401, "revoked")
	f.want(f.do("", "GET "+notes, ""), 404, "stream_not_found")
}

// Published clients cannot decode limits that lack the quota, the usage or the rate.
func TestLimitsOfUnlimitedKey(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	key := f.addKey(admin.KeyRequest{Name: "writer", Space: "home"}).Secret
	f.want(f.do(key, "POST "+notes, batch("123456")), 200, "")
	f.want(f.do("", "POST "+notes, batch("another space")), 200, "")
	var limits map[int]any
	f.check(cbor.Unmarshal([]byte(f.do(key, "GET /v1/limits", "").body), &limits))
	if unlimited := ^uint64(0); limits[3] != unlimited || limits[4] != uint64(6) || limits[5] != unlimited {
		t.Errorf("limits = %v, want no quota, 6 bytes used and no rate", limits)
	}
}

func TestLimits(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{Quotas: map[string]uint64{"home": 10}})
	writer := f.addKey(admin.KeyRequest{Name: "writer", Space: "home"}).Secret
	f.want(f.do(writer, "POST "+notes, batch("123456")), 200, "")
	f.want(f.do(writer, "POST "+notes, batch("12345")), 507, "quota_exceeded")
	f.want(f.do(writer, "POST "+house+"/events", `{"type":"a"}`), 507, `"limit":10`)
	f.want(f.do(writer, "GET "+notes, ""), 200, "123456")
	f.want(f.do("", "POST "+notes, batch("the default space has no quota")), 200, "")

	slow := f.addKey(admin.KeyRequest{Name: "slow", Space: "home", Access: admin.AccessRead, Rate: 1}).Secret
	var limits protocol.Limits
	f.check(cbor.Unmarshal([]byte(f.do(slow, "GET /v1/limits", "").body), &limits))
	if got := fmt.Sprint(limits.Write, *limits.Quota, *limits.Used, *limits.Rate); got != "false 10 6 1" {
		t.Errorf("write, quota, used, rate = %s, want false 10 6 1", got)
	}
	for _, target := range []string{"GET " + notes, "GET " + house + "/events", "POST /mcp"} {
		r := f.want(f.do(slow, target, ""), 429, "rate_limited")
		if seconds, _ := strconv.Atoi(r.header.Get("Retry-After")); seconds < 1 || seconds > 60 {
			t.Errorf("%s: Retry-After = %d, want 1 to 60", target, seconds)
		}
	}
	socket := f.follow(nil, f.addKey(admin.KeyRequest{Name: "socket", Rate: 1}).Secret)
	f.want(f.command(socket, publishCommand), 200, "rate_limited")
}

func TestKeysStaySecret(t *testing.T) {
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	f := start(t, dir, relay.Options{
		Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})), SystemEvents: automation.SystemEventKinds(),
	})
	key := f.addKey(admin.KeyRequest{Name: "laptop"})
	for range 2 {
		f.do(key.Secret, "POST "+notes, batch("x"))
		f.do(key.Secret+"0", "GET "+notes, "")
		f.do("", "GET "+notes+"?after="+key.Secret, "")
		f.do("", "GET "+house+"/events?"+key.Secret, "")
		f.do("", "GET /v1/streams/"+key.Secret+"/entries", "")
		f.do("", "GET "+notes, "", "Hearth-Space", key.Secret)
		c := f.follow(nil, key.Secret)
		f.readUntil(c, "welcome")
		c.CloseNow()
		f.check(f.Owner().RevokeKey(f.ctx, key.ID))
	}
	for _, path := range []string{"/admin/keys", "/admin/refusals", "/admin/activity", "/metrics"} {
		log.WriteString(f.want(f.do(f.OwnerToken(), "GET "+path, ""), 200, "").body)
	}
	backup := f.BackUp(t)
	f.Stop(t)
	digits := strings.TrimPrefix(key.Secret, "efema_")[:16]
	raw, _ := hex.DecodeString(digits)
	for _, path := range []string{log.Name(), backup, filepath.Join(dir, "hearth.db")} {
		data, err := archivetest.ReadFile(path)
		f.check(err)
		if bytes.Contains(data, []byte(digits)) || bytes.Contains(data, raw) || !bytes.Contains(data, []byte(key.ID)) {
			t.Errorf("%s must contain the key's ID, but not the key", path)
		}
	}
}
