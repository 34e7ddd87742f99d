package admin

// Bucket locates a prefix in an S3-compatible bucket. Printing it shows only the URL. Without
// a key, the relay uses its stored one, or that of its environment.
type Bucket struct {
	URL      string `json:"url"`                // s3://BUCKET/PREFIX
	Endpoint string `json:"endpoint,omitempty"` // empty for Amazon S3
	Region   string `json:"region,omitempty"`   // empty to ask the server

	KeyID  string `json:"key_id,omitempty"`
	Secret string `json:"secret,omitempty"`
	Token  string `json:"token,omitempty"` // of temporary credentials
}

// String returns the URL.
func (b Bucket) String() string { return b.URL }
