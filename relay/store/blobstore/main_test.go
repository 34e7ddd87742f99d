package blobstore_test

import "hearth/internal/testutil/fasttest"

func init() { fasttest.CopyDatabases() }
