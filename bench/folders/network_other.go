//go:build !linux

package main

import (
	"context"
	"errors"
	"net"
	"os"
)

var errNeedsLinux = errors.New("a long line needs the TUN devices and network namespaces of Linux")

func openTUN(string) (*os.File, error) { return nil, errNeedsLinux }

func dialFromFar(context.Context, string, string) (net.Conn, error) { return nil, errNeedsLinux }
