package main

import (
	"strings"
	"testing"

	"hearth/app/internal/commands/devicescmd"
	"hearth/relay/admin/computer"
)

func TestPhoneCodeShowsFirewallCommand(t *testing.T) {
	code := computer.PhoneCode{FirewallTodo: "Open the ports.", FirewallCommand: "first\r\nsecond"}
	want := "firewall.\n\nOpen the ports.\n\n  first\n  second\n"
	if got := devicescmd.DescribePhoneCode(code); !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want the end %q", got, want)
	}
}
