package client

import (
	"net/http"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
)

// A link's advice has several sentences, and a hostile relay's message has no end.
func TestLongRefusalMessage(t *testing.T) {
	for length, want := range map[int]int{600: 600, 100_000: maxMessage} {
		body, err := cbor.Marshal(protocol.Problem{Code: "internal", Message: strings.Repeat("é", length)})
		if err != nil {
			t.Fatal(err)
		}

		text := newRefusal(http.StatusBadGateway, body).Error()
		if got := strings.Count(text, "é"); got != want {
			t.Errorf("%d of %d characters remain, want %d", got, length, want)
		}
	}
}

func TestProxyLimitIsNamed(t *testing.T) {
	own, err := cbor.Marshal(protocol.Problem{Code: "too_large", Message: "the batch is too large"})
	if err != nil {
		t.Fatal(err)
	}

	for body, want := range map[string]bool{"<html>413</html>": true, "": true, string(own): false} {
		err := newRefusal(http.StatusRequestEntityTooLarge, []byte(body))
		if strings.Contains(err.Error(), "client_max_body_size") != want || (cause.Of(err) == cause.ProxyLimit) != want {
			t.Errorf("%q: got %q with the cause %q", body, err, cause.Of(err))
		}
	}
}
