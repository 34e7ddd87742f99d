package backupcmd

import (
	"testing"

	"hearth/relay/admin"
)

// The stored key stays with the saved server. No request is sent.
func TestResolveBucket(t *testing.T) {
	for _, name := range []string{"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_REGION", "AWS_DEFAULT_REGION"} {
		t.Setenv(name, "")
	}

	saved := admin.Bucket{URL: "s3://home/relay", Endpoint: "http://127.0.0.1:1", Region: "north"}
	for _, c := range []struct{ url, flag, endpoint, region string }{
		{url: "s3://home/relay/", endpoint: saved.Endpoint, region: "north"},
		{url: "s3://home/other", endpoint: saved.Endpoint, region: "north"},
		{url: "s3://homes/relay", endpoint: saved.Endpoint},
		{url: "s3://home/relay", flag: "http://127.0.0.1:2", endpoint: "http://127.0.0.1:2"},
	} {
		b, err := bucketFlags{Endpoint: c.flag}.resolve(c.url, saved)
		if err != nil || b.Endpoint != c.endpoint || b.Region != c.region {
			t.Errorf("%+v: got endpoint %q, region %q, error %v", c, b.Endpoint, b.Region, err)
		}
	}
}
