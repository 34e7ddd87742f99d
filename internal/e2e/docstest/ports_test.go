package docstest

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const portsFile = "internal/connect/netkit/ports.go"

var (
	portConstant = regexp.MustCompile(`(?m)^\t\w+ = (\d+)$`)
	portRow      = regexp.MustCompile(`(?m)^\| (\d+) \| (?:TCP|UDP) \|`)
)

// readPorts returns the port numbers that pattern finds in a file.
func readPorts(t *testing.T, name string, pattern *regexp.Regexp) (ports []string) {
	t.Helper()
	text, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}

	for _, match := range pattern.FindAllSubmatch(text, -1) {
		ports = append(ports, string(match[1]))
	}
	if len(ports) == 0 {
		t.Fatalf("%s lists no port", name)
	}
	return ports
}

func TestPortTable(t *testing.T) {
	declared := readPorts(t, portsFile, portConstant)
	documented := readPorts(t, "docs/reference/network.md", portRow)
	if !slices.Equal(documented, declared) {
		t.Errorf("the table has the ports %v, but %s declares %v", documented, portsFile, declared)
	}
}

// No other file of the program has a port in a number or a string.
func TestPortsAreDeclaredOnce(t *testing.T) {
	port := regexp.MustCompile(`\b(` + strings.Join(readPorts(t, portsFile, portConstant), "|") + `)\b`)
	visit := func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (strings.HasSuffix(name, "test") || entry.Name() == "js"):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go"), strings.HasSuffix(name, "_test.go"), name == portsFile:
			return nil
		}

		source, err := fs.ReadFile(repository, name)
		if literal := findLiteral(source, port); literal != "" {
			t.Errorf("%s has %s: use the constant in %s", name, literal, portsFile)
		}
		return err
	}

	for _, dir := range []string{"app", "discovery", "internal", "relay", "ui"} {
		if err := fs.WalkDir(repository, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
}

// findLiteral returns the first literal in Go source that matches pattern, or "".
func findLiteral(source []byte, pattern *regexp.Regexp) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		_, kind, literal := s.Scan()
		if kind == token.EOF || pattern.MatchString(literal) {
			return literal
		}
	}
}
