// Package mounttest mounts small disks for tests on Linux.
package mounttest
