package config

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"
)

func TestFlagsAndVariables(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Chdir(t.TempDir())
	os.MkdirAll("~/old", 0o700)
	for _, test := range []struct{ variable, args, want, warning string }{
		{"HEARTH_PORT=tcp://192.0.2.7:1", "--port 7", "listen=127.0.0.1:7 ", ""},
		{"HEARTH_PORT=tcp://192.0.2.7:1", "", "listen=127.0.0.1:2451 ", "ignoring HEARTH_PORT"},
		{"HEARTH_PORT=8", "--listen 127.0.0.1:7", "listen=127.0.0.1:7 ", ""},
		{"HEARTH_PORT=8 ", "", "listen=127.0.0.1:8 ", ""},
		{"HEARTH_PORT=8\r", "", "HEARTH_PORT ends in a carriage return", ""},
		{"HEARTH_PORT=65536", "", "from 0 to 65535", ""},
		{"HEARTH_OPEN=off", "", "listen=127.0.0.1:2451 ", ""},
		{"HEARTH_OPEN=On", "", "listen=:2451 ", ""},
		{"HEARTH_OPEN=perhaps", "--no-open", "listen=127.0.0.1:2451 ", ""},
		{"HEARTH_REQUIRE_KEYS=true", "", "hosts=[]", `HEARTH_REQUIRE_KEYS has no effect: set "require_keys" in `},
		{"HEARTH_TRUSTED_PROXIES=127.0.0.1", "", "hosts=[]", "HEARTH_TRUSTED_PROXIES has no effect"},
		{"HEARTH_HOST=a.lan", "", "hosts=[]", "HEARTH_HOST has no effect: use HEARTH_HOSTS"},
		{"HEARTH_KEYRING=off", "", "hosts=[]", ""},
		{"HEARTH_LOG_LEVEL=warning", "", "level=WARN", ""},
		{"HEARTH_HOSTS=a.lan, b.lan", "", "hosts=[a.lan b.lan]", ""},
		{"HEARTH_HOSTS=a.lan:1", "", "invalid hosts from the environment", ""},
		{"HEARTH_HOSTS=a.lan:1", "--host b.lan --host *.lan", "hosts=[b.lan *.lan]", "hosts from the flag"},
		{"", "", "data=" + filepath.Join(home, "new"), ""},
		{"", "--data=~/old", "data=" + filepath.Join(home, "old"), ""},
		{"", "a,b - ~ --every 1d", "every=24h0m0s files=[a,b - " + home + "]", ""},
		{"", "--every 05:00", "every=5h0m0s", "05:00 means"},
		{"", "--every 1y6m", "every=8760h6m0s", "the m in 1y6m means minutes"},
		{"", "--every 1mo", "write out months or minutes", ""},
		{"HEARTH_PORT=010", "", "listen=127.0.0.1:10 ", ""},
		{"HEARTH_PORT=0x10", "", "listen=127.0.0.1:16 ", ""},
		{"", "--limit 500Kb", "every=<nil>", "500Kb means 500 kB, not bits"},
		{"", "--limit 8Mbit", "8 Mbit/s is 1 MB", ""},
		{"", "--every 24", "must be a duration such as", ""},
	} {
		t.Run(test.variable+" "+test.args, func(t *testing.T) {
			t.Setenv("HEARTH_DATA", "~/new")
			if name, value, ok := strings.Cut(test.variable, "="); ok {
				t.Setenv(name, value)
			}
			var flags struct {
				RelayFlags
				Every *time.Duration
				Limit *Rate    `type:"size"`
				Files []string `arg:"" optional:"" type:"path"`
			}
			var stderr strings.Builder
			parser := kong.Must(&flags, append(ParserOptions(&stderr), kong.Writers(&stderr, &stderr), kong.Vars{"port": "", "folder": ""})...)
			var s Settings
			command, err := parser.Parse(strings.Fields(test.args))
			if err == nil {
				s, err = flags.Settings(command)
			}
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprintf("listen=%v level=%v hosts=%v data=%v every=%v files=%v",
					s.ListenAddr(), s.Values().LogLevel.Value, s.Hosts(), s.Folder.Value, flags.Every, flags.Files)
			}
			if !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
			if strings.HasPrefix(stderr.String(), "warning: "+test.warning) != (test.warning != "") || strings.Count(stderr.String(), "\n") > 1 {
				t.Errorf("printed %q, want the warning %q", &stderr, test.warning)
			}
		})
	}
}

func TestLinkVariables(t *testing.T) {
	t.Setenv("HEARTH_PORT", "7")
	t.Setenv("HEARTH_REQUIRE_KEYS", "true")

	var out strings.Builder
	WarnOfLinkVariables(&out, "data")
	for _, want := range []string{"HEARTH_PORT has no effect: use --listen", `HEARTH_REQUIRE_KEYS has no effect: set "require_keys"`} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	}
}

func TestRetentionRefusesBareM(t *testing.T) {
	const day, refused = 24 * time.Hour, -1
	for text, want := range map[string]time.Duration{
		"1m": refused, "6 m": refused, "6\u00a0m": refused, "18m": refused, "1.m": refused, "1.5m": refused, "6M": refused,
		"1y6m": refused, "2m15d": refused, "1 year, 6 m": refused, "1h30m": refused,
		"0": 0, "6min": 6 * time.Minute, "6 minutes": 6 * time.Minute, "5ms": 5 * time.Millisecond, "pt5m": 5 * time.Minute,
		"90d": 90 * day, "6 months": 180 * day, "1y6months": 545 * day, "P6M": 180 * day,
	} {
		var flags struct {
			Keep *time.Duration `type:"retention"`
		}
		_, err := kong.Must(&flags, ParserOptions(io.Discard)...).Parse([]string{"--keep", text})

		got := time.Duration(refused)
		if err == nil {
			got = *flags.Keep
		}
		if got != want {
			t.Errorf("%q: got %v, error %v; want %v", text, got, err, want)
		}
	}
}
