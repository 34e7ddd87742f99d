package config

import (
	"fmt"
	"log/slog"

	"github.com/alecthomas/kong"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// RelayFlags holds the flags of the commands that run a relay. A nil field was set
// neither by a flag nor by the environment.
type RelayFlags struct {
	FolderFlag
	Listen           *ListenAddr `help:"Address to listen on (default: 127.0.0.1:${port}, with --share or --open :${port})." placeholder:"HOST:PORT" env:"HEARTH_LISTEN"`
	Port             *uint16     `help:"Port to listen on (default: ${port}). Port 0 picks a free one." placeholder:"PORT" env:"HEARTH_PORT"`
	Share            *bool       `help:"Share the relay on the network; devices need an access key and TLS." negatable:"" env:"HEARTH_SHARE"`
	Open             *bool       `help:"Let everyone on the network read and write without an access key." negatable:"" env:"HEARTH_OPEN"`
	Name             *string     `help:"Relay name shown on the network." placeholder:"NAME" env:"HEARTH_NAME"`
	Interface        []string    `help:"Announce only on this interface, or exclude it with !NAME; repeatable (default: LAN interfaces)." placeholder:"NAME" env:"HEARTH_INTERFACES"`
	AdvertiseAddress []string    `help:"Announce this address instead of the computer's own; repeatable." placeholder:"ADDR" env:"HEARTH_ADVERTISE_ADDRESSES"`
	ExtraAddresses   *string     `help:"Also tell paired devices these addresses, such as a forwarded port; separated by commas." placeholder:"HOST:PORT" env:"HEARTH_EXTRA_ADDRESSES"`
	Host             []string    `help:"Also accept requests for this host name or address; repeatable." placeholder:"NAME" env:"HEARTH_HOSTS"`
	TLSCert          string      `help:"PEM certificate for your own host name; reloaded when renewed." name:"tls-cert" type:"path" placeholder:"FILE" env:"HEARTH_TLS_CERT"`
	TLSKey           string      `help:"PEM private key for --tls-cert." name:"tls-key" type:"path" placeholder:"FILE" env:"HEARTH_TLS_KEY"`
	LogLevel         *slog.Level `help:"Minimum log level: debug, info (default), warn or error." placeholder:"LEVEL" env:"HEARTH_LOG_LEVEL"`
}

// Settings loads the settings file, applies the flags on top and prints any warnings.
func (f RelayFlags) Settings(command *kong.Context) (Settings, error) {
	if err := checkVariables(command); err != nil {
		return Settings{}, err
	}

	folder, err := f.Path()
	if err != nil {
		return Settings{}, err
	}
	if f.Listen != nil && f.Port != nil {
		return Settings{}, cause.WithHint(
			fmt.Errorf("port %d conflicts with listen address %s", *f.Port, *f.Listen),
			"use either --port (HEARTH_PORT) or --listen (HEARTH_LISTEN)",
		)
	}
	cert, err := anchorPath(f.TLSCert)
	if err != nil {
		return Settings{}, err
	}
	key, err := anchorPath(f.TLSKey)
	if err != nil {
		return Settings{}, err
	}

	data := admin.Value[string]{Value: folder, Origin: admin.OriginDefault}
	if f.Data != "" {
		data.Origin = originOf(command, "data")
	}
	warnIgnoredVariables(command, folder)
	if err := FillEmptyFile(command.Stderr, folder); err != nil {
		return Settings{}, err
	}

	s, err := Load(Overrides{
		Name:       Override[string]{f.Name, originOf(command, "name")},
		Listen:     Override[ListenAddr]{f.Listen, originOf(command, "listen")},
		port:       Override[int]{asInt(f.Port), originOf(command, "port")},
		open:       Override[bool]{f.Open, originOf(command, "open")},
		share:      Override[bool]{f.Share, originOf(command, "share")},
		tlsCert:    cert,
		tlsKey:     key,
		interfaces: listOverride(f.Interface, originOf(command, "interface")),
		advertise:  listOverride(f.AdvertiseAddress, originOf(command, "advertise-address")),
		extra:      Override[string]{f.ExtraAddresses, originOf(command, "extra-addresses")},
		hosts:      listOverride(f.Host, originOf(command, "host")),
		level:      Override[slog.Level]{f.LogLevel, originOf(command, "log-level")},
		Folder:     data,
	})
	for _, warning := range s.Warnings() {
		terminal.PrintWarning(command.Stderr, warning)
	}
	return s, err
}

// asInt converts an optional port to an optional int.
func asInt(n *uint16) *int {
	if n == nil {
		return nil
	}
	return new(int(*n))
}

// listOverride returns the override for a repeatable flag, unset if texts is empty.
func listOverride(texts []string, origin admin.Origin) Override[[]string] {
	if len(texts) == 0 {
		return Override[[]string]{}
	}
	return Override[[]string]{new(cleanList(texts)), origin}
}

// originOf reports whether a set flag came from the command line or the environment.
func originOf(command *kong.Context, flag string) admin.Origin {
	for _, p := range command.Path {
		if p.Flag != nil && p.Flag.Name == flag {
			return admin.OriginFlag
		}
	}
	return admin.OriginEnvironment
}
