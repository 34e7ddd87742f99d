package systemevents

import (
	"testing"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
)

func init() { fasttest.CopyDatabases() }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
