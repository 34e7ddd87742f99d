package computer

import "slices"

// NotInBackups names what a new computer lacks after a restore, beside the omitted settings.
const NotInBackups = "Phones, speed limits and the choice of left-off directories are not in backups, so set them up again if you had any."

// OmittedSettingsAdvice says in sentences how to get the settings that a restore has left out.
func OmittedSettingsAdvice(omitted []string) string {
	const again = "move settings.json out of the data folder and restore again."
	if slices.Contains(omitted, "tls_cert") {
		return "Backups omit your own certificate. To take these settings, put its files at their former paths, " + again
	}
	return "To take them, " + again
}

// UnreadSettingsAdvice says in sentences what to do with the file in [RestoreSummary.UnreadSettings].
func UnreadSettingsAdvice(file string) string {
	advice := "The backup's settings are not UTF-8, so they go unchanged into " + file + " in the data folder. "
	if file == "settings.json" {
		return advice + "Save that file as UTF-8 before you start Hearth."
	}
	return advice + "To use them, save that file as UTF-8 in place of settings.json before you start Hearth."
}
