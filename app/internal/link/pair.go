package link

import (
	"context"
	"errors"

	"hearth/app/internal/terminal"
	"hearth/internal/certs"
	"hearth/internal/locate"
	"hearth/internal/pairing"
	"hearth/relay/client"
)

// Pair redeems code with [client.Pair] and returns the credentials. It stores nothing.
func Pair(ctx context.Context, code pairing.Code, address string) (Credentials, error) {
	r, err := client.Pair(ctx, code.String(), address)
	switch {
	case errors.Is(err, locate.ErrNotFound):
		err = terminal.WithHint(err, "check the code, the relay's firewall and that both computers are on the same network, or give the relay's address")
	case errors.Is(err, certs.ErrWrongRelay):
		err = terminal.WithHint(err, "check the code and the address")
	}
	if err != nil {
		return Credentials{}, err
	}
	c := Credentials{Grant: pairing.Grant{Key: r.AccessKey, Name: r.Device, Space: r.Space, Access: r.Access, RelayID: r.ID, RelayName: r.Name}}
	if c.Address, err = locate.ParseAddress(r.URL); err != nil {
		return Credentials{}, err
	}
	if manual, err := locate.ParseAddress(address); err == nil && manual == c.Address {
		c.Manual = manual
	}
	return c, nil
}
