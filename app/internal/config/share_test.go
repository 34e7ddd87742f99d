package config

import (
	"net/netip"
	"testing"

	"hearth/relay/admin"
)

func TestShareOverridesWeakerOpen(t *testing.T) {
	flag, env := Override[bool]{new(true), admin.OriginFlag}, Override[bool]{new(true), admin.OriginEnvironment}
	for name, c := range map[string]struct {
		o    Overrides
		open bool
	}{
		"flag over file":        {Overrides{share: flag}, false},
		"flag over environment": {Overrides{share: flag, open: env}, false},
		"environment over file": {Overrides{share: env}, false},
		"both flags":            {Overrides{share: flag, open: flag}, true},
		"both variables":        {Overrides{share: env, open: env}, true},
		"stronger open":         {Overrides{share: env, open: flag}, true},
		"both saved":            {Overrides{}, true},
	} {
		s := Settings{c.o, File{Open: new(true), Share: new(true)}}
		if v := s.Values(); v.Open.Value != c.open || !v.Share.Value || !s.ListenAddr().IsWildcard() {
			t.Errorf("%s: open %v, share %v, address %s", name, v.Open, v.Share, s.ListenAddr())
		}
	}
}

func TestOpenOnLoopbackNeedsFlagAndProxy(t *testing.T) {
	listen := Override[ListenAddr]{&ListenAddr{Addr: Loopback}, admin.OriginFlag}
	for _, flag := range []*bool{nil, new(true)} {
		for _, proxies := range [][]netip.Prefix{nil, {netip.PrefixFrom(Loopback, 32)}} {
			s := Settings{Overrides{Listen: listen, open: Override[bool]{flag, admin.OriginFlag}}, File{Open: new(true), TrustedProxies: proxies}}
			if open := s.Values().Open.Value; open != (flag != nil && proxies != nil) {
				t.Errorf("flag %t, proxies %v: open is %t", flag != nil, proxies, open)
			}
		}
	}
}
