package synccmd

import "hearth/internal/testutil/fasttest"

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}
