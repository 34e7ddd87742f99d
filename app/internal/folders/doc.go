// Package folders groups the part Folders, which is a client of the relay. Start at foldersync,
// which syncs one folder. The other packages serve it, run it for the window, or offer its files to phones.
package folders
