package computer

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
)

// NotInBackups names what a new computer lacks after a restore, beside the omitted settings.
const NotInBackups = "Phones, speed limits and the choice of left-off directories are not in backups, so set them up again if you had any."

// Consequence is an effect of a restore that needs the owner's attention.
type Consequence struct {
	Label   string // the command's heading for the text
	Text    string // full sentences that hold before and after the restore; not escaped
	Command string // the arguments of the hearth command for the next step, or ""
	Window  string // a sentence that says where the window offers the next step, or ""
}

// Consequences lists the effects of a restore for the command and the window. list formats names,
// and may omit those beyond the limit.
func (s RestoreSummary) Consequences(list func(names []string, limit int) string) []Consequence {
	var all []Consequence
	addStep := func(applies bool, label, text, command, window string) {
		if applies {
			all = append(all, Consequence{Label: label, Text: text, Command: command, Window: window})
		}
	}
	add := func(applies bool, label, text string) { addStep(applies, label, text, "", "") }
	some := func(names []string) string { return list(names, 4) }
	every := func(names []string) string { return list(names, len(names)) }

	addStep(s.Newer.OldKey, "OLD KEY", "This backup's recovery file was replaced later, so new backups need a new recovery file.",
		"recovery create NEW_FILE", "After the restore, choose Backup settings > Recovery file… > New file… on the Backups screen.")
	add(s.Affected > 0, "later changes", "The backup lacks later changes of "+english.Plural(s.Affected, "folder or app", "folders or apps")+". "+
		"Devices may have the only copy, and must send it again. Computers upload the files that they have, but not those that they have left off.")
	add(len(s.Ahead) > 0, "ahead", "These devices are ahead of the backup: "+every(s.Ahead)+". Do not reset their apps before they have sent their changes again.")

	// Access.
	add(s.PairAgain, "devices", "All devices must pair again or install the new CA, because this backup lacks the relay's identity. An unencrypted backup never has it.")
	add(len(s.LostKeys) > 0, "lost keys", "These devices lose their access keys, and must pair again: "+some(s.LostKeys)+".")
	add(len(s.ActivatedKeys) > 0, "activated keys", "The backup gives access to "+some(s.ActivatedKeys)+". If you revoked a device since, revoke it again.")
	addStep(len(s.DemotedKeys) > 0, "administrators", "Administrators must be chosen again; the backup had "+some(s.DemotedKeys)+".",
		"keys admin NAME", "Choose them under Devices.")
	add(len(s.LostHooks) > 0, "lost hooks", "These hooks are not in the backup: "+some(s.LostHooks)+". Add them again, and update their senders.")
	add(len(s.ActivatedHooks) > 0, "activated hooks", "The backup activates these hooks: "+some(s.ActivatedHooks)+". If you deleted a hook since, delete it again.")
	add(s.ChangedCA, "CA", "The relay has the backup's CA again, which your devices may not trust. "+
		"To undo that, copy ca-key.pem back from the replaced data while Hearth is stopped.")

	// Settings.
	addStep(s.NotShared, "sharing", "The restored settings admit no devices, although the backup has their access keys.",
		"serve --share", "If your devices cannot connect, turn on “Share on this network” under Devices.")
	addStep(s.NeedsTakeover, "takeover", "If another data folder owns the backup folder or the buckets, the relay uses them only after a takeover. "+
		"Do not take over if this restore is only a test.",
		"takeover", "The Backups screen offers the takeover.")
	add(s.UnreadSettings != "", "settings", describeUnreadSettings(s.UnreadSettings))
	add(len(s.OmittedSettings) > 0, "settings", describeOmittedSettings(s.OmittedSettings))
	add(s.NewRelay, "left out", NotInBackups)

	// Automations.
	addStep(s.OnHold, "on hold", "Schedules and timers call no webhook or program until you end the hold. Do not end it if this restore is only a test.",
		"takeover", "After the restore, take over, or choose “End hold…” on Overview.")
	add(s.LacksSecrets, "secrets", "Unencrypted backups omit the secrets, so enter the secrets that your rules use again.")
	addStep(len(s.UnreadyChannels) > 0, "channels", "These channels cannot send until you complete them: "+some(s.UnreadyChannels)+".",
		"channels list", "They are under Settings > Alerts.")
	add(len(s.StateRules) > 0, "state rules", "These rules can have a wrong state, so check their devices: "+every(s.StateRules)+".")
	addStep(len(s.HeldRules) > 0, "held rules", "These rules may have run at their set times since the backup, so those runs are held: "+
		every(s.HeldRules)+". Check their devices.",
		"runs list --held", "The runs are under Automations.")

	// Damage.
	add(len(s.Lacking) > 0, "MISSING", OmittedNote(some(s.Lacking)))
	add(s.DamagedPacks > 0, "DAMAGED", DamagedPacksNote(s.DamagedPacks)+" Check the backup's disk or bucket.")
	addStep(len(s.LackingBlobs) > 0, "MISSING", "The backup has missing or damaged files in these folders: "+some(s.LackingBlobs)+". "+
		"Computers that have the files upload them again; then clean up those folders. "+
		"If no computer has the files, get them from a backup in another place or from an earlier one.",
		"verify --repair", "Choose “Get files…” under Backups.")
	add(s.DamagedFile, "DAMAGED", "The backup's file fails its checksum. The entries are verified, but check the settings, devices and rules after the restore.")
	return all
}

func describeOmittedSettings(keys []string) string {
	const again = "move settings.json out of the data folder and restore again."
	text := "These settings of the backup are left out: " + strings.Join(keys, ", ") + ". "
	if slices.Contains(keys, "tls_cert") {
		return text + "Backups omit your own certificate. To take these settings, put its files at their former paths, " + again
	}
	return text + "To take them, " + again
}

func describeUnreadSettings(file string) string {
	text := "The backup's settings are not UTF-8, so they go unchanged into " + file + " in the data folder. "
	if file == "settings.json" {
		return text + "Save that file as UTF-8 before you start Hearth."
	}
	return text + "To use them, save that file as UTF-8 in place of settings.json before you start Hearth."
}
