package apptest

import "hearth/internal/testhook"

func init() { testhook.NoVerify = "true" }
