package backups

import (
	"errors"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// bucketForm asks for the address and key of a bucket.
type bucketForm struct {
	url, endpoint, region, keyID, secret *widgets.Entry

	key, content *fyne.Container
}

// newBucketForm returns a form that is filled with b. Enter calls submit.
func newBucketForm(b admin.Bucket, keyHint string, submit func()) *bucketForm {
	entry := func(value, hint string) *widgets.Entry {
		e := widgets.NewEntry()
		e.SetPlaceHolder(hint)
		e.SetText(value)
		e.OnSubmitted = widgets.GuardArg(func(string) { submit() })
		e.OnChanged = widgets.GuardArg(func(text string) {
			if text == " " { // from the key that opened the dialog; it would hide the hint
				e.SetText("")
			}
		})
		return e
	}

	f := &bucketForm{
		url:      entry(b.URL, "s3://BUCKET/PREFIX"),
		endpoint: entry(b.Endpoint, "The provider's server; empty for Amazon S3"),
		region:   entry(b.Region, "Optional"),
		keyID:    entry(b.KeyID, keyHint),
		secret:   entry(b.Secret, keyHint),
	}
	f.secret.Password = true
	f.key = widgets.VBox(style.SmallGap, widgets.Field("Key ID", f.keyID), widgets.Field("Secret", f.secret))
	f.content = widgets.VBox(style.SmallGap,
		widgets.Field("Address", f.url), widgets.Field("Endpoint", f.endpoint), widgets.Field("Region", f.region), f.key)
	return f
}

// read returns the typed bucket. It needs an address, because none would select or remove the
// saved bucket. The relay checks the rest.
func (f *bucketForm) read() (admin.Bucket, error) {
	value := func(e *widgets.Entry) string { return strings.TrimSpace(e.Text) }
	b := admin.Bucket{URL: value(f.url), Endpoint: value(f.endpoint), Region: value(f.region), KeyID: value(f.keyID), Secret: value(f.secret)}
	if b.URL == "" {
		return b, errors.New("enter the bucket's address, in the form s3://BUCKET/PREFIX")
	}
	return b, nil
}
