package folderrelay

import (
	"context"

	"hearth/app/internal/foldersync"
	"hearth/app/internal/remote"
	"hearth/internal/admin"
)

// DescribeBackup says in sentences what protects the files that only the relay has, and reports
// whether a backup does. It asks the relay or link that runs on the data folder relayData, and says
// so if it cannot tell. It needs no key, and works during a sync. The text is untrusted.
func DescribeBackup(ctx context.Context, o foldersync.Options, relayData string) (text string, protected bool) {
	const risk = "Unless another computer keeps these files, the relay will have the only copy. "
	p, ok := readProtection(ctx, o, relayData)
	switch {
	case !ok:
		return risk + `This computer cannot tell whether the relay has a backup; see "hearth status" or the window on the relay's computer.`, false
	case p.Protected:
		return risk + p.Summary + " Files that were uploaded since the last backup are not in it yet.", true
	case p.State == admin.ProtectionEmpty:
		return risk + "The relay has no backup yet.", false
	}
	return risk + p.Summary, false
}

// readProtection reports false unless the relay on relayData is that of the folder, and answers.
func readProtection(ctx context.Context, o foldersync.Options, relayData string) (p admin.Protection, ok bool) {
	relay, run, err := remote.AttachOwner(ctx, relayData)
	if err != nil || relay == nil {
		return p, false
	}
	defer relay.Close()

	chosen, err := o.Relay()
	if err != nil || chosen.URL != run.URL {
		return p, false
	}

	owner, _ := admin.Adapt(relay)
	p, err = owner.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	return p, err == nil
}
