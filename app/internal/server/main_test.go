package server

import (
	"testing"

	"go.uber.org/goleak"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/fasttest"
)

func init() { fasttest.CopyDatabases() }

func init() { testhook.NoVerify = "true" }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
