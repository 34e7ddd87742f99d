package server

import (
	"testing"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/internal/testutil/testhook"
)

func init() { fasttest.CopyDatabases() }

func init() { testhook.NoVerify = "true" }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
