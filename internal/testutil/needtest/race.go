//go:build race

package needtest

const raceEnabled = true
