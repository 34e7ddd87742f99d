package apptest

import "hearth/internal/base/testhook"

func init() { testhook.NoVerify = "true" }
