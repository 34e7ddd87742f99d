package browse

import "hearth/internal/testutil/fasttest"

func init() { fasttest.UseCheapKeys() }
