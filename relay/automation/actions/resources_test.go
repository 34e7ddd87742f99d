package actions

import (
	"strings"
	"testing"

	"hearth/relay/admin"
)

func TestResolveChannel(t *testing.T) {
	const server = "https://push.example.com"
	s := Settings{Channels: map[string]Channel{"old": {Type: "ntfy", URL: server + "/", Topic: "t1", Token: "k1"}}}
	type request = admin.ChannelRequest
	for r, want := range map[request]Channel{
		{Type: "ntfy", URL: " " + server + "/t2/\n"}:          {Type: "ntfy", URL: server, Topic: "t2"},
		{Type: "gotify", URL: server + "/g/message?token=k2"}: {Type: "gotify", URL: server + "/g", Token: "k2"},
		{Type: "gotify", URL: server + "/#/", Token: " k2 "}:  {Type: "gotify", URL: server, Token: "k2"},
		{Name: "old", Type: "ntfy", URL: server, Token: "k2"}: {Type: "ntfy", URL: server, Topic: "t1", Token: "k2"},
		{Name: "old", Type: "ntfy", URL: server + ":8443/t2"}: {Type: "ntfy", URL: server + ":8443", Topic: "t2"},
	} {
		if got, err := s.ResolveChannel(r); got != want || err != nil {
			t.Errorf("%+v: got %+v, %v; want %+v", r, got, err, want)
		}
	}
	for r, want := range map[request]string{
		{Name: "old", Type: "ntfy", URL: server + ":8443"}:   "enter the topic",
		{Name: "old", Type: "gotify", URL: server}:           "enter the token",
		{Type: "mail", URL: server}:                          "the type",
		{Type: "ntfy", URL: "example.com/hidden"}:            "starts with https://",
		{Type: "ntfy", URL: server + ":99999/hidden"}:        "must be a URL",
		{Type: "ntfy", URL: "https://me:hidden@example.com"}: "password",
		{Type: "ntfy", URL: server + "/hidden", Topic: "t2"}: "path",
		{Type: "ntfy", URL: server, Topic: "hidden ü"}:       "the topic must",
		{Type: "gotify", URL: server, Token: "hidden\nX: y"}: "the token must",
	} {
		if _, err := s.ResolveChannel(r); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%+v: got %v, want %q", r, err, want)
		}
	}
}

func TestAllowAddress(t *testing.T) {
	for text, want := range map[string]string{
		"  NAS.local.:80  ": "nas.local:80", "https://nas.local/hook?key=1": "nas.local:443", "http://[::1]:8123": "[::1]:8123",
		"": "", "nas.local": "", "*:80": "", "192.168.0.0/16:80": "", "nas:0": "", "ftp://nas": "",
	} {
		s, err := Settings{}.With(admin.ResourceChange{Allow: []string{text, text}})
		if got := strings.Join(s.Webhooks, " "); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestIsPrivateName(t *testing.T) {
	for host, want := range map[string]bool{"nas": true, "NAS.Local.": true, "ha.home.arpa": true, "local.example.com": false} {
		if got := isPrivateName(host); got != want {
			t.Errorf("%s: got %t", host, got)
		}
	}
}
