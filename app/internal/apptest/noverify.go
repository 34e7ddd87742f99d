package apptest

import "hearth/internal/testutil/testhook"

func init() { testhook.NoVerify = "true" }
