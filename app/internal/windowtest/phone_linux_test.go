package windowtest

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"hearth/app/internal/apptest"
)

// A phone in another namespace follows docs/folders/phones.md: it reads the QR code from the screen, pairs,
// gets a file, and loses access when it is revoked.
func TestPhoneGuide(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse battery staple"
	homeNet, phoneNet := apptest.NewNamespaces(t)
	home := newReader(t, homeNet, "folders/phones.md")
	home.check(os.Mkdir(home.home+"/Documents", 0o700))
	home.check(os.WriteFile(home.home+"/Documents/list.txt", []byte("milk"), 0o600))

	home.openAs("Desktop", t.TempDir())
	home.click("Let the devices") // a phone needs no sharing
	home.runRelay()
	home.click("Folders")
	home.clickLast("Add folder")
	home.clickLast("Documents")
	home.waitForText("The first sync uploads")
	home.submitText(passphrase + "\t" + passphrase)
	home.waitForText("Up to date")
	home.waitForDialogToClose()

	home.clicks = 0
	home.choose("Devices", "Add phone…")
	home.waitForText("Read-only")
	home.fill("Anna's phone")
	home.choose("Encrypted (HTTPS)")
	home.picture("add-phone.png", "Read-only")
	home.choose("Save and show code")
	home.waitForText("Valid once")
	if home.clicks > 4 { // with several folders, choosing one is the fifth
		t.Errorf("the code takes %d clicks", home.clicks)
	}

	link := home.scanQRCode()
	if want := "https://" + apptest.HomeAddr + ":2452/"; !strings.HasPrefix(link.String(), want) {
		t.Fatalf("the QR code holds %s, want an address below %s", link, want)
	}

	phone := newBrowser(t, phoneNet)
	paired, err := phone.PostForm(link.String(), url.Values{"code": {link.Fragment}})
	home.check(err)
	home.check(paired.Body.Close())
	home.waitForText("is connected")

	file := "https://" + link.Host + "/documents/list.txt"
	response, err := phone.Get(file)
	home.check(err)
	defer response.Body.Close()
	if text, err := io.ReadAll(response.Body); err != nil || string(text) != "milk" {
		t.Fatalf("got %s, %q, %v; want the file", response.Status, text, err)
	}

	home.press("Escape")
	home.waitForText("Last request")
	home.choose("Revoke…", "Revoke phone")
	apptest.Eventually(t, "the phone is refused", func() bool {
		response, err := phone.Get(file)
		if err != nil { // revoking closes the phone's connections
			return false
		}
		home.check(response.Body.Close())
		return response.StatusCode == http.StatusUnauthorized
	})
}

// scanQRCode returns the link in the QR code on the screen.
func (r reader) scanQRCode() *url.URL {
	r.t.Helper()
	bitmap, err := gozxing.NewBinaryBitmapFromImage(r.screen.settledFrame(r.t))
	r.check(err)
	code, err := qrcode.NewQRCodeReader().Decode(bitmap, map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_TRY_HARDER: true})
	r.check(err)

	link, err := url.Parse(code.GetText())
	r.check(err)
	return link
}

// newBrowser returns a client in a namespace that keeps cookies and accepts any certificate.
func newBrowser(t *testing.T, namespace string) *http.Client {
	t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}

	transport := &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			return apptest.InNamespace(namespace, func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, network, addr) })
		},
	}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport, Jar: jar, Timeout: apptest.Timeout}
}
