// Package commands groups the larger families of commands. Package main in app declares
// the command line, and holds the small commands.
package commands
