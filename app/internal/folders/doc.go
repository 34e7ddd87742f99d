// Package folders groups the packages of folder sync, which is a client of the relay. Start at foldersync,
// which syncs one folder. foldermanager runs the window's folders, and phones serves their files.
package folders
