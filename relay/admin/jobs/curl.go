package jobs

import (
	"fmt"
	"net/url"
	"strings"

	"hearth/internal/connect/certs"
	"hearth/relay/admin"
)

// Curl returns the command that follows a job and reports its exit status; on Windows, it reports success.
// It prints only errors, because cron mails all output. Its retries outlast a restart of the relay.
func Curl(goos, target string) string {
	const flags = " -fsS -m 10 --retry 5 --retry-connrefused -o "
	if goos == "windows" {
		return "curl.exe" + flags + "NUL " + target
	}
	return "curl" + flags + "/dev/null " + target + "/$?"
}

// NetworkTarget returns the arguments with which curl reaches a hook over the network. HTTPS
// pins the relay's identity, so it needs neither a CA nor mDNS. The flag -k leaves the pin in force.
func NetworkTarget(hook admin.NewHook, info admin.ShareInfo) string {
	page, err := url.Parse(info.PageURL)
	if err != nil || info.Pin == "" || !strings.HasPrefix(hook.URL, "https:") {
		return hook.URL
	}
	_, token, _ := strings.Cut(hook.URL, admin.HookPrefix)
	return fmt.Sprintf("-k --pinnedpubkey %s --connect-to '::%s' https://%s", info.Pin, page.Host, certs.IdentityName+admin.HookPrefix+token)
}
