package overview

import (
	"fmt"
	"slices"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// maxNamed is the number of devices or streams that an issue names.
const maxNamed = 4

// refusalCauses groups the codes of the lasting refusals. One restore leads to several codes.
var refusalCauses = []struct {
	codes         []protocol.Code
	title, advice string
}{
	{
		codes:  []protocol.Code{protocol.CursorAhead, protocol.CursorDiverged, protocol.StreamNotFound, protocol.StreamReplaced},
		title:  "Some data on %s is missing from the relay.",
		advice: "This usually follows a restore. The app may have the only copy, so do not reset it before it has sent that data again.",
	},
	{
		codes:  []protocol.Code{protocol.EpochBehind},
		title:  "An app on %s needs an update.",
		advice: "Update the app, because a newer version has changed the data.",
	},
}

// refusedDevices returns one issue for each cause. A computer that is not an administrator gets only
// its own refusals, because it cannot mend the others.
func (h Health) refusedDevices() (list issues) {
	for _, c := range refusalCauses {
		link := shell.Link{To: shell.ToLastingRefusals, Codes: c.codes}
		var devices, streams []string
		for _, f := range h.fetches() {
			if link.Selects(f) {
				devices = append(devices, h.deviceName(f))
				streams = append(streams, "“"+format.FullName(f.StreamRef)+"”")
			}
		}
		if len(devices) == 0 {
			continue
		}

		devices = slices.Compact(slices.Sorted(slices.Values(devices)))
		streams = slices.Compact(slices.Sorted(slices.Values(streams)))
		subject := devices[0]
		advice := c.advice + "\nNot syncing: " + wording.List(streams, maxNamed)
		if len(devices) > 1 {
			subject = format.Number(len(devices)) + " devices"
			advice += " on " + wording.List(devices, maxNamed)
		}
		list.add(shell.Warning, fmt.Sprintf(c.title, subject), advice+".", "Details…", link)
	}
	return list
}

// fetches returns the states of all devices, or else the refusals in the relay's report to this computer.
func (h Health) fetches() []admin.Fetch {
	if h.Device != nil && !h.Offline {
		return h.Device.OwnRefusals()
	}
	return h.Fetches
}

func (h Health) deviceName(f admin.Fetch) string {
	if f.KeyID == h.KeyID {
		return "this computer"
	}
	return f.Reader()
}
