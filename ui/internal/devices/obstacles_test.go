package devices

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/uitest"
)

func TestCodePageShowsObstacles(t *testing.T) {
	h, d := openDialog(t, shared)
	const command = "sudo ufw allow 2451"
	firewall := admin.Check{Kind: admin.CheckFirewall, Advice: "Open the ports.", Command: command}
	h.Checks = []admin.Check{{Title: "Multicast on eth0", Outcome: admin.OutcomeBad}, firewall}
	size := d.codeFrame.MinSize()
	h.Drain()
	if got := d.codeFrame.MinSize(); got.Height != size.Height {
		t.Errorf("the page grew from %v to %v, which moves its controls", size, got)
	}
	uitest.WantText(t, h.Dialog(), "Valid once", "Multicast on eth0", command)
	h.TapDialog("Copy command")
	if got := fyne.CurrentApp().Clipboard().Content(); got != command {
		t.Errorf("copied %q", got)
	}

	d.Update(admin.Overview{Shared: true, Problems: problem.List{problem.New(problem.NotAnnounced, "", "")}})
	uitest.WantText(t, h.Dialog(), "Valid once", "not announced", "the code and the address") // before the next test has finished
	h.Drain()

	h.Checks = nil
	d.Update(shared)
	h.Drain()
	for _, text := range []string{"not announced", "Multicast", command} {
		uitest.WantNoText(t, h.Dialog(), text)
	}
}
