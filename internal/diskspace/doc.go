// Package diskspace measures the disk that holds a directory.
package diskspace
