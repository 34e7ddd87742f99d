package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// startRelay runs "hearth serve" on a data folder until kill is called.
func startRelay(t *testing.T, data string) (kill func()) {
	t.Helper()
	relay := exec.CommandContext(t.Context(), filepath.Join(binDir, binName), "serve", "--data", data, "--listen", "127.0.0.1:0")
	relay.Stderr = os.Stderr
	if err := relay.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the relay runs", func() bool {
		run, err := readRunFile(data)
		return err == nil && run != nil && run.PID == relay.Process.Pid
	})
	return func() {
		_ = relay.Process.Kill() // it may have exited
		_ = relay.Wait()
	}
}

// startAgent connects an MCP client to "hearth mcp". updated receives resource
// notifications.
func startAgent(
	t *testing.T, program, data string, updated func(context.Context, *mcp.ResourceUpdatedNotificationRequest),
) *mcp.ClientSession {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, "mcp", "--data", data)
	command.Stderr = os.Stderr
	session, err := mcp.NewClient(&mcp.Implementation{Name: "tester", Version: "1"}, &mcp.ClientOptions{ResourceUpdatedHandler: updated}).
		Connect(t.Context(), &mcp.CommandTransport{Command: command}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return session
}
