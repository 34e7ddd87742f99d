package server

import "golang.org/x/sys/windows"

// errAddrInUse is the platform's "address already in use" error.
const errAddrInUse = windows.WSAEADDRINUSE
