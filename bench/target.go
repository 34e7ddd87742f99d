package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// kind identifies a server implementation.
type kind int

const (
	hearth kind = iota
	reference
	ceiling
)

// target is a server to measure.
type target struct {
	kind kind
	name string // display name

	// prepare initializes a data folder and returns an access key. It may be nil.
	prepare func(ctx context.Context, folder string) (key string, err error)

	// command returns the server's command line.
	command func(folder, address string) []string
}

// These values effectively disable the reference relay's quota and rate limit.
const (
	referenceQuota = "1024GiB"
	referenceRate  = "4294967295"
)

// targets returns the servers in measurement order. It omits the reference relay if its
// binary is missing.
func targets(ctx context.Context, hearthProgram, referenceProgram string) ([]*target, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	name, err := firstLine(ctx, hearthProgram, "version")
	if err != nil {
		return nil, fmt.Errorf("running Hearth: %w", err)
	}
	all := []*target{{
		kind: hearth, name: name,
		prepare: func(ctx context.Context, folder string) (string, error) {
			return firstLine(ctx, hearthProgram, "keys", "add", "bench", "--data", folder)
		},
		command: func(folder, address string) []string {
			return []string{hearthProgram, "serve", "--data", folder, "--listen", address, "--log-level", "error"}
		},
	}}
	if _, err := os.Stat(referenceProgram); err == nil {
		name, err := firstLine(ctx, referenceProgram, "--version")
		if err != nil {
			return nil, fmt.Errorf("running the reference relay: %w", err)
		}
		all = append(all, &target{
			kind: reference, name: name,
			prepare: func(ctx context.Context, folder string) (string, error) {
				key, err := exec.CommandContext(ctx, referenceProgram, "keys", "add", "bench", "write", "--data", folder).Output()
				return strings.TrimSpace(string(key)), err
			},
			// It always uses WAL with synchronous=FULL. Unlike Hearth, it logs every
			// request by default.
			command: func(folder, address string) []string {
				return []string{
					"env", "EFEMA_LOG=error", referenceProgram, "serve", "--data", folder, "--listen", address,
					"--rate", referenceRate, "--space-quota", referenceQuota,
				}
			},
		})
	}
	return append(all, &target{
		kind: ceiling, name: "no-op",
		command: func(_, address string) []string { return []string{self, ceilingCommand, address} },
	}), nil
}

// firstLine returns the first line that a program prints.
func firstLine(ctx context.Context, program string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, program, args...).Output()
	line, _, _ := strings.Cut(string(out), "\n")
	return strings.TrimSpace(line), err
}

// String returns the column heading for k.
func (k kind) String() string {
	return [...]string{hearth: "Hearth", reference: "efema-server", ceiling: "no-op"}[k]
}
