package desktop

import (
	"testing"

	"go.uber.org/goleak"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/fasttest"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

func init() { testhook.NoVerify = "true" }

// Without the ci tag, Fyne's driver starts a goroutine before TestMain.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m, goleak.IgnoreCurrent()) }
