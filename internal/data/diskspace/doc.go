// Package diskspace measures and compares the disks that hold files, and defines the thresholds of free space.
package diskspace
