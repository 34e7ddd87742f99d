package locate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
)

// A Target is a long code, and the addresses of the relay that it names.
type Target struct {
	Code  pairing.Code
	addrs []string // several if the relay has a copy
}

// Pair redeems the code for a device named after this computer, and returns the relay's HOST:PORT.
func (t Target) Pair(ctx context.Context, request pairing.Request) (g pairing.Grant, addr string, err error) {
	// Of a relay and its copy, only the one that made the code accepts it.
	request.Name = deviceName()
	for _, addr = range t.addrs {
		g, err = pairing.Pair(ctx, addr, t.Code, request)
		if _, refused := errors.AsType[*pairing.RefusedError](err); !refused {
			break
		}
	}
	if errors.Is(err, certs.ErrWrongRelay) {
		err = fmt.Errorf("%w for the relay at %s: check the code and the address", pairing.ErrWrongCode, addr)
	}
	return g, addr, err
}

// deviceName returns the name to propose to the relay.
func deviceName() string {
	host, _ := os.Hostname() // empty on error
	if name, _, _ := strings.Cut(host, "."); name != "" {
		return name
	}
	return "computer"
}
