package hooks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"

	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// maxSelector limits a configured field or header name, in bytes.
const maxSelector = 128

func withDefaults(s admin.HookSpec) admin.HookSpec {
	s.Name = strings.TrimSpace(s.Name)
	s.Space = cmp.Or(s.Space, access.DefaultSpace)
	s.Type = cmp.Or(strings.TrimSpace(s.Type), eventType(s.Name))
	s.Rate = cmp.Or(s.Rate, admin.DefaultHookRate)
	return s
}

func checkSpec(s admin.HookSpec) error {
	if err := keyring.Check(admin.KeyRequest{Name: s.Name, Space: s.Space, Rate: s.Rate}); err != nil {
		return err
	}
	if _, err := protocol.ParseName(s.Stream); err != nil {
		return fmt.Errorf("invalid stream: %w", err)
	}
	switch {
	case store.IsReservedType(s.Type):
		return fmt.Errorf("event type %q is reserved for the relay: choose another type", s.Type)
	case s.Type != eventType(s.Type):
		return fmt.Errorf("invalid event type: use at most %d bytes without control characters", automation.MaxTypeName)
	}
	return cmp.Or(checkField(s.TypeField), checkField(s.IDField), checkHeader(s.TypeHeader), checkHeader(s.IDHeader))
}

func checkField(path string) error {
	if path != "" && (len(path) > maxSelector || slices.Contains(strings.Split(path, "."), "")) {
		return fmt.Errorf("invalid field %.40q: use a path of at most %d bytes, such as monitor.name", path, maxSelector)
	}
	return nil
}

func checkHeader(name string) error {
	switch strings.ToLower(name) {
	case "":
		return nil
	case "authorization", "proxy-authorization", "cookie":
		return fmt.Errorf("the %s header holds credentials, which must not be stored in events", name)
	}
	if len(name) > maxSelector || !httpguts.ValidHeaderFieldName(name) {
		return fmt.Errorf("invalid header %.40q: use a name of at most %d bytes, such as X-Event", name, maxSelector)
	}
	return nil
}
