// Package mounttest mounts small disks for tests on Linux, and imitates an unplugged disk on any system.
package mounttest
