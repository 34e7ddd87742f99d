package link

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"hearth/app/internal/config"
	"hearth/discovery/locate"
	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin/computer"
)

func TestLocalNetworkAdvice(t *testing.T) {
	failure := func(errno syscall.Errno) error {
		return dialError{&net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", errno)}}
	}
	notFound := fmt.Errorf("%w for this code", locate.ErrNotFound)
	for _, test := range []struct {
		goos          string
		err           error
		link, pairing bool
	}{
		{"darwin", failure(syscall.EHOSTUNREACH), true, true},
		{"darwin", failure(syscall.ECONNREFUSED), false, false},
		{"darwin", notFound, false, true},
		{"linux", failure(syscall.EHOSTUNREACH), false, false},
		{"linux", notFound, false, false},
	} {
		const permission = "Privacy & Security, Local Network"
		if got := unreachable(test.goos, computer.LinkState{}, test.err).Advice; strings.Contains(got, permission) != test.link {
			t.Errorf("%s, %v: link says %q", test.goos, test.err, got)
		}
		if needsUser(test.goos, test.err) != test.link {
			t.Errorf("%s, %v: needsUser is not %t", test.goos, test.err, test.link)
		}
		if got := cause.Hint(withPairingHint(test.goos, test.err)); strings.Contains(got, permission) != test.pairing {
			t.Errorf("%s, %v: pairing says %q", test.goos, test.err, got)
		}
	}
}

func TestOutage(t *testing.T) {
	for _, err := range []error{certs.ErrWrongRelay, new(locate.CopyError), blockedError{syscall.ETIMEDOUT}} {
		if !needsUser("linux", err) {
			t.Errorf("%T counts as an ordinary outage", err)
		}
	}

	refusal := unreachable("linux", computer.LinkState{Relay: "Shelf"}, syscall.ENETUNREACH).Message
	if cause.OfMessage(refusal) != cause.Unreachable || cause.OfMessage("the bucket is unreachable at its address") != "" {
		t.Error("OfMessage does not recognize the link's message alone")
	}
}

func TestAdviceNamesFirewallOnlyIfAnnounced(t *testing.T) {
	for err, announced := range map[error]bool{syscall.ETIMEDOUT: false, blockedError{syscall.ETIMEDOUT}: true} {
		s := unreachable("linux", computer.LinkState{Relay: "Shelf", Address: "192.0.2.20:2451"}, err)
		if strings.Contains(s.Advice, "firewall") != announced || strings.Contains(s.Message, "firewall") != announced {
			t.Errorf("announced %t: got the advice %q and the message %q", announced, s.Advice, s.Message)
		}
		if want := `The relay "Shelf" is unreachable at 192.0.2.20:2451 (no response).`; s.Reason != want {
			t.Errorf("got the reason %q, want %q", s.Reason, want)
		}
	}
}

func TestRetryWaitsForAttempt(t *testing.T) {
	t.Parallel()
	var shared atomic.Bool
	l := startLink(t, startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		if !shared.Load() {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		w.WriteHeader(http.StatusOK)
	}), config.File{})
	waitFor(t, l, computer.LinkUnreachable)

	shared.Store(true)
	l.Retry(t.Context())
	l.Retry(t.Context()) // the first attempt may have begun before the change
	if s := l.State(); s.Status != computer.LinkConnected || s.Advice != "" {
		t.Errorf("got %+v, want a connected link without advice", s)
	}
}

func TestPairingWithClosedPortNamesFirewall(t *testing.T) {
	_, err := Pair(t.Context(), t.TempDir(), "1234-5678", porttest.ReserveAddr(t).String(), locate.OwnRelay{})
	if hint := cause.Hint(err); !strings.Contains(hint, "firewall") {
		t.Errorf("got %v with the hint %q", err, hint)
	}
}

func TestPairingWithOtherServerNamesAddress(t *testing.T) {
	t.Parallel()
	long, err := pairing.NewCode(strings.Repeat("ab", 32))
	check(t, err)

	for name, start := range map[string]func(*httptest.Server){
		"plain HTTP": (*httptest.Server).Start,
		"HTTPS":      (*httptest.Server).StartTLS,
		"old TLS": func(s *httptest.Server) {
			s.TLS = &tls.Config{MaxVersion: tls.VersionTLS12}
			s.StartTLS()
		},
		"hangs up": func(s *httptest.Server) {
			s.Config.ConnState = func(conn net.Conn, _ http.ConnState) { conn.Close() }
			s.Start()
		},
	} {
		other := httptest.NewUnstartedServer(http.NotFoundHandler())
		other.Config.ErrorLog = log.New(io.Discard, "", 0)
		start(other)
		defer other.Close()

		for _, code := range []string{"1234-5678", long.String()} {
			_, err := Pair(t.Context(), t.TempDir(), code, other.Listener.Addr().String(), locate.OwnRelay{})
			message := fmt.Sprint(err, cause.Hint(err))
			if !strings.Contains(message, "check the") || !strings.Contains(message, "the address") {
				t.Errorf("%s, code %s: got %q, want advice about the address", name, code, message)
			}
		}
	}
}

func TestLinkNamesOtherServer(t *testing.T) {
	t.Parallel()
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()

	c := startServer(t, echo)
	c.Address = other.Listener.Addr().String()
	l := startLink(t, c, config.File{})
	do(t, l, "/v1/limits", "").want(t, http.StatusServiceUnavailable, pairing.ErrNoRelay.Error())
}
