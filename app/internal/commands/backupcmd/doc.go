// Package backupcmd implements the backup, restore, recovery, verify, takeover, export, import
// and erase commands.
package backupcmd
