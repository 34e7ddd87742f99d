//go:build unix

package localuser

import (
	"os"
	"strconv"
)

// superuserID is root, who can read the data folder anyway.
const superuserID = "0"

// processID returns the ID of this process's account.
func processID() (string, error) { return strconv.Itoa(os.Geteuid()), nil }
