// Package computer defines what the window can do with the computer that it runs on: [Folders],
// [Phones], [Link] and [Restorer]. The program implements these interfaces. No relay implements
// them, and no route serves them.
package computer
