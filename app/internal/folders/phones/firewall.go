package phones

import (
	"cmp"
	"net/netip"
	"strings"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
)

// inbound returns what the firewall must admit. It includes the relay's port, because the
// commands for Windows replace all of the program's rules.
func (s *Store) inbound(e endpoint, st status) server.Inbound {
	return server.Inbound{
		Program:   st.Program,
		RelayPort: relayPort(s.data),
		Phones:    config.ListenAddr{Addr: e.Listen.Addr, Port: cmp.Or(e.Listen.Port, st.Port)},
		Subnets:   e.privateNetworks(),
	}
}

// relayPort returns the port of the running relay, which a flag may have set, or else the saved port.
func relayPort(data string) uint16 {
	run, _ := attach.ReadRunFile(data) // nil after an error
	if run != nil {
		addr, err := netip.ParseAddrPort(strings.TrimPrefix(run.URL, config.URLPrefix))
		if err == nil {
			return addr.Port()
		}
	}

	settings, err := config.Load(config.ForFolder(data))
	if err != nil {
		return config.DefaultPort
	}
	return settings.ListenAddr().Port
}
