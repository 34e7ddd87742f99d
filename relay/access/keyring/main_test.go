package keyring

import "hearth/internal/testutil/fasttest"

func init() { fasttest.CopyDatabases() }
