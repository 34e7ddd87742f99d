package discovery

import "golang.org/x/sys/windows"

// addressInUse is the platform's EADDRINUSE.
const addressInUse = windows.WSAEADDRINUSE
