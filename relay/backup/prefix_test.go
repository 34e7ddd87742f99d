package backup_test

import (
	"strings"
	"testing"

	"hearth/relay/backup"
)

func TestDownloadFindsPrefix(t *testing.T) {
	s := newSite(t, newProvider(t), 5)
	s.Put("another-program/data/file", []byte("x"))
	kept := s.backUp()
	top := s.plan.Bucket
	top.URL = "S3://home"

	d, err := backup.NewDownload(t.Context(), top, s.dir)
	s.must(err)
	d.Close()
	if want := s.plan.Bucket.URL + "/" + kept.Name; d.URL != want {
		t.Errorf("got %s, want %s", d.URL, want)
	}

	s.Put("office/"+kept.Name, []byte("x"))
	_, err = backup.NewDownload(t.Context(), top, s.dir)
	if err == nil || !strings.Contains(err.Error(), " s3://home/office") || !strings.Contains(err.Error(), " "+s.plan.Bucket.URL) {
		t.Errorf("got %v, want both prefixes", err)
	}
}
