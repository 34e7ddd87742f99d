package refusal

import "hearth/internal/base/cause"

// Hints shared by several templates.
const (
	hintCA     = "give it the relay's CA, which “hearth ca” prints"
	hintIssuer = "Unless the certificate is your own, that is the CA which “hearth ca” prints."
)

// connectionTemplates explains the failures that precede a request. The relay can only infer their causes.
// Mbed TLS reports a clock in the past as an unknown certificate, so each rejection by a device names the clock.
var connectionTemplates = []template{
	{
		code:  cause.PairingUnfinished,
		title: "A computer did not finish pairing.",
		cause: "It sent the eight digits, but asked for no key within a minute. The digits were probably mistyped. The computer got no access.",
		hint:  "If the computer is yours, enter the code again, or a new code from Add device or “hearth pair”. Otherwise no action is needed.",
	},
	{
		code:  cause.TLSFailed,
		when:  causedBy(cause.NoCertificate),
		title: "The relay could not start a secure connection.",
		cause: "The client is not at fault.{reason}",
		hint:  "Fix the cause given in the reason. Linked computers are not affected.",
	},
	{
		code:  cause.TLSFailed,
		when:  causedBy(cause.Incompatible),
		title: "A client's TLS does not fit the relay's.",
		cause: "The relay needs TLS 1.2 or later and HTTP/1.1. Its CA also needs a cipher with ECDHE and ECDSA.{reason}",
		hint:  "Update the device, or turn these on in its TLS settings. If it cannot do so, give it a hook that allows plain HTTP.",
	},
	{
		code:    cause.TLSFailed,
		when:    causedBy(cause.ClosedOtherName),
		title:   "A client connected under another name, and sent no request.",
		cause:   "A network scan does this, and so does an app that checks the certificate's name.{reason}",
		hint:    "No action needed unless an app fails. Then make the app use the certificate's name, and trust its issuer. " + hintIssuer,
		routine: true,
	},
	{
		code:    cause.TLSFailed,
		when:    causedBy(cause.Closed),
		title:   "A client left during the TLS handshake.",
		cause:   "A network scan or a weak connection does this, and so do some apps that do not trust the certificate.",
		hint:    "No action needed unless an app fails. Then make the app trust the certificate's issuer. " + hintIssuer,
		routine: true,
	},
	{
		// Any website can cause this, so it must raise no warning.
		code:    cause.TLSFailed,
		when:    causedBy(cause.Browser),
		title:   "A browser does not trust the relay's certificate.",
		cause:   "It does this even after its warning was accepted, and when a website tries to reach the relay.{reason}",
		hint:    "No action needed unless your page fails. Then use the certificate's name in its URL, and make the browser trust its issuer. " + hintIssuer,
		routine: true,
	},
	{
		code:  cause.TLSFailed,
		when:  causedBy(cause.OldCA),
		title: "A client rejected the relay's certificate.",
		cause: "It probably lacks the relay's CA, has a wrong clock, uses another name, or has Mbed TLS, as an ESP32 does.{reason}",
		hint: "Only for Mbed TLS, first run “hearth ca --replace”; all apps that trust the old CA then need the new CA. " +
			"Check the device's clock, make it use the relay's .local name, and " + hintCA + ".",
	},
	{
		code:  cause.TLSFailed,
		when:  causedBy(cause.CertificateAge),
		title: "A client finds the relay's certificate expired.",
		cause: "Its clock is probably wrong.{reason}",
		hint:  "Set the clocks of the device and of the relay's computer. If you use your own certificate, check that it is current.",
	},
	{
		code:  cause.TLSFailed,
		when:  causedBy(cause.OtherName),
		title: "A client rejected the relay's certificate.",
		cause: "It probably uses an IP address or another name. Otherwise it lacks the CA, or its clock is not set.{reason}",
		hint:  "Use the certificate's name in the app's URL, or as its TLS server name. The app must also trust the issuer. " + hintIssuer,
	},
	{
		code:  cause.TLSFailed,
		when:  causedBy(cause.OwnCertificate),
		title: "A client rejected your certificate.",
		cause: "It probably does not trust the issuer, or its clock is not set.{reason}",
		hint:  "Set the device's clock, install the issuer's CA on it, and check that the file in “tls_cert” holds the whole chain.",
	},
	{
		code:  cause.TLSFailed,
		title: "A client rejected the relay's certificate.",
		cause: "It probably lacks the relay's CA or has an earlier CA, or its clock is not set, as on a device that has just started.{reason}",
		hint:  "Check the device's clock, and " + hintCA + ". A computer can use “hearth link” instead.",
	},
}
