// Package data groups the packages for the data folder, stored formats and keys.
// The database itself is in relay/store.
package data
