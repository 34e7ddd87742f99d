package refusal

import (
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// hintNewKey names the space, because the default space would hide the data of a device in another space.
const hintNewKey = "give it a new key on the Devices screen, or with “hearth pair” or “hearth keys add”. " +
	"Choose the same space and access as its earlier key, which “hearth keys list --all” shows."

// accessTemplates explains why a client was not admitted.
var accessTemplates = []template{
	{
		code:  protocol.HostRefused,
		title: "A request used an unknown host name.",
		cause: "The relay accepts only known host names, so that websites cannot reach it through your browser.{latest}",
		hint:  "If the name is yours, add it to “hosts” in settings.json in the data folder and restart Hearth. Otherwise no action is needed.",
	},
	{
		code:    protocol.OriginRefused,
		title:   "A website tried to use this relay through a browser.",
		cause:   "The page received no data. All websites share this row.{latest}",
		hint:    "If the page is yours, give it its own access key, on the Devices screen or with “hearth keys add”. For events, add its origin to “allowed_origins” in settings.json instead. Otherwise no action is needed.",
		routine: true,
	},
	{
		code:    protocol.Forbidden,
		when:    causedBy(cause.NotAdmin),
		title:   "A computer that is no administrator tried to manage the relay.",
		cause:   "It ran a command that needs the permission, or its window had not learned that the permission has ended.",
		hint:    "No action needed. To allow it, turn on Administrator on the Devices screen, or run “hearth keys admin”.",
		routine: true,
	},
	{
		code:  protocol.Forbidden,
		when:  causedBy(cause.ReadOnly),
		title: "A device may only read.",
		cause: "Its key does not allow it to {action}.",
		hint:  "To allow this, give the device a key with write access to the same space. Otherwise no action is needed.",
	},
	{
		code:  protocol.Forbidden,
		when:  causedBy(cause.WrongSpace),
		title: "An app's key does not fit its settings.",
		cause: "It tried to {action}, and named another space in the header Hearth-Space.{reason}",
		hint:  "Remove the space from the app's settings. If the app's data is in that other space, give it a key from “hearth keys add NAME --space SPACE” instead.",
	},
	{
		code:  protocol.Forbidden,
		title: "A client was denied access.",
		cause: "It tried to {action}.{reason}",
		hint:  "If the client is yours, fix the cause given in the reason. Otherwise no action is needed.",
	},
	{
		code:  protocol.HTTPSRequired,
		when:  causedBy(cause.PairingName),
		title: "An app tried to pair through the wrong connection.",
		cause: "It got no key.{reason}",
		hint:  "Pair with “hearth link”, or make the app send that server name to the relay's own port.",
	},
	{
		code:  protocol.HTTPSRequired,
		title: "A request used an unencrypted connection.",
		cause: "Nothing was read or stored.{reason}",
		hint:  "Use the relay's https address in the app.",
	},
	{
		code:    protocol.Unauthorized,
		when:    causedBy(cause.WrongCode),
		title:   "A computer entered a wrong pairing code.",
		cause:   "The code was mistyped, expired or already used. The computer got no access.",
		hint:    "If the computer is yours, enter a new code from Add device or “hearth pair”. Otherwise no action is needed.",
		routine: true,
	},
	{
		code:    protocol.Unauthorized,
		when:    causedBy(cause.Revoked),
		title:   "A revoked device tried to connect.",
		cause:   "It tried to {action}, and was told that its access has ended.",
		hint:    "No action needed. If the device should have access, " + hintNewKey,
		routine: true,
	},
	{
		code:  protocol.Unauthorized,
		when:  causedBy(cause.OtherUser),
		title: "Another account of this computer was refused.",
		cause: "It tried to {action}.{reason}",
		hint:  "Give its app a key from “hearth keys add”. Or, to let the account read and write every space, add it to local_users in settings.json and restart Hearth.",
	},
	{
		code:  protocol.Unauthorized,
		when:  causedBy(cause.LinkedUser),
		title: "A linked computer refused another of its accounts.",
		cause: "The account's app sent no key.{reason}",
		hint:  "Give its app a key from “hearth keys add”. Or, to let the account use that computer's key, add it to local_users in settings.json there, and restart Hearth there.",
	},
	{
		code:    protocol.Unauthorized,
		when:    causedBy(cause.NoSocket),
		title:   "Hearth could not tell a local app's account.",
		cause:   "The app tried to {action} without a key. It has disconnected at once, or runs in a virtual machine. Nothing was stored.",
		hint:    "If the app does not work, make it wait for the response, or give it a key from “hearth keys add”.",
		routine: true,
	},
	{
		code:  protocol.Unauthorized,
		when:  causedBy(cause.UnknownUser),
		title: "An unknown account of this computer was refused.",
		cause: "It tried to {action}.{reason}",
		hint:  "Give its app a key from “hearth keys add”. Or, to let all accounts read and write every space, add \"*\" to local_users in settings.json and restart Hearth.",
	},
	{
		code:  protocol.Unauthorized,
		when:  func(r admin.Refusal) bool { return r.Key != "" },
		title: "A device's key was refused.",
		cause: "It tried to {action}.{reason}",
		hint:  "No action needed if its access should end. Otherwise " + hintNewKey,
	},
	{
		code:  protocol.Unauthorized,
		title: "A client without a valid key was refused.",
		cause: "It tried to {action}.{reason}",
		hint:  "No action needed unless the device is yours. Then check that it sends its whole key as “Authorization: Bearer KEY”. If it has no valid key, " + hintNewKey,
	},
}
