// Package installtest tests the scripts that install Hearth from source and bundle it for macOS.
package installtest
