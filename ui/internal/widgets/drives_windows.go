package widgets

import "golang.org/x/sys/windows"

// drives returns the root folder of each drive, without accessing it.
func drives() (roots []string) {
	mask, _ := windows.GetLogicalDrives() // the user can still type a path
	for letter := 'A'; letter <= 'Z'; letter++ {
		if mask&(1<<(letter-'A')) != 0 {
			roots = append(roots, string(letter)+`:\`)
		}
	}
	return roots
}
