// Package backupcmd implements the backup, restore, recovery, verify and takeover commands.
package backupcmd
