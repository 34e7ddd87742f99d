// Package diskspace measures and compares the disks that hold files.
package diskspace
