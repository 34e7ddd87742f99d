package bucket

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
)

// firstError returns the explained error of a download, without retries.
func firstError(t *testing.T, c *Client) error {
	d := &download{ctx: t.Context(), client: c, name: "x", end: -1}
	return c.once(t.Context(), d.open)
}

// The responses of SeaweedFS, MinIO and Garage were recorded, and those of the hosted providers
// come from their documentation and from reports. A case has a message only if one is known.
func TestCauses(t *testing.T) {
	for _, test := range []struct {
		server        string
		status        int
		code, message string
		want          error
	}{
		{"SeaweedFS", 403, "InvalidAccessKeyId", "The access key ID you provided does not exist in our records.", ErrWrongKey},
		{"SeaweedFS", 403, "SignatureDoesNotMatch", "The request signature we calculated does not match the signature you provided.", ErrWrongKey},
		{"SeaweedFS", 404, "NoSuchBucket", "The specified bucket does not exist", errNoBucket},
		{"SeaweedFS", 404, "NoSuchKey", "The specified key does not exist.", ErrNotFound},
		{"SeaweedFS", 403, "RequestTimeTooSkewed", "The difference between the request time and the server's time is too large.", errClockSkew},
		{"SeaweedFS", 400, "BadDigest", "The Content-Md5 you specified did not match what we received.", errChecksum},
		{"SeaweedFS", 416, "InvalidRange", "The requested range is not satisfiable", errTruncated},
		{"SeaweedFS", 400, "AuthorizationQueryParametersError", "Error parsing the X-Amz-Credential parameter; the Credential is mal-formed", ErrWrongKey},
		{"MinIO", 400, "AuthorizationHeaderMalformed", "The authorization header is malformed; the region is wrong; expecting 'eu-home-1'.", errWrongRegion},
		{"MinIO", 400, "XAmzContentSHA256Mismatch", "The provided 'x-amz-content-sha256' header does not match what was computed.", errChecksum},
		{"MinIO", 400, "XMinioAdminBucketQuotaExceeded", "Bucket quota exceeded", ErrFull},
		{"MinIO", 403, "AccessDenied", "Access Denied.", ErrDenied},
		{"Garage", 403, "AccessDenied", "Forbidden: No such key: " + testKeyID, ErrWrongKey},
		{"Garage", 403, "AccessDenied", "Forbidden: Invalid signature", ErrWrongKey},
		{"Garage", 403, "AccessDenied", "Forbidden: Access key " + testKeyID + " has expired", ErrWrongKey},
		{"Garage", 400, "AuthorizationHeaderMalformed", "Authorization header malformed, unexpected scope: 0123456789/20261226/garage/s3/aws4_request", ErrWrongKey},
		{"Garage", 404, "NoSuchBucket", "Bucket not found: home", errNoBucket},
		{"Garage", 400, "AuthorizationHeaderMalformed", "Authorization header malformed, unexpected scope: 20261226/a/s3/aws4_request", errWrongRegion},
		{"Garage", 400, "InvalidRequest", "Bad request: Date is too old", errClockSkew},
		{"Garage", 400, "InvalidDigest", "Invalid digest: MD5 checksum verification failed (from content-md5)", errChecksum},
		{"Garage", 403, "AccessDenied", "Forbidden: Bucket size quota is reached, maximum total size of objects for this bucket: 1024.", ErrFull},
		{"Garage", 403, "AccessDenied", "Forbidden: Operation is not allowed for this key.", ErrDenied},
		{"Amazon", 403, "InvalidAccessKeyId", "The AWS Access Key Id you provided does not exist in our records.", ErrWrongKey},
		{"Amazon", 400, "InvalidRequest", "Content-MD5 HTTP header is required for Put Object requests with Object Lock parameters", errRefused},
		{"Amazon", 403, "InvalidObjectState", "", errArchived},
		{"Amazon", 503, "SlowDown", "", ErrUnreachable},
		{"B2", 403, "InvalidAccessKeyId", "The key '" + testKeyID + "' is not valid", ErrWrongKey},
		{"B2", 403, "AccessDenied", "Cannot upload files, storage cap exceeded.", ErrFull},
		{"B2", 403, "AccessDenied", "Cannot download file, download bandwidth or transaction (Class B) cap exceeded.", errCapped},
		{"R2", 401, "Unauthorized", "", ErrWrongKey},
		{"R2", 400, "InvalidArgument", "Credential access key has length 20, should be 32", ErrWrongKey},
		{"R2", 400, "ExpiredRequest", "", errClockSkew},
		{"R2", 403, "NotEntitled", "", ErrDenied},
		{"R2", 403, "ObjectLockedByBucketPolicy", "", ErrLocked},
		{"R2", 400, "ClientDisconnect", "", ErrUnreachable},
		{"R2", 429, "TooManyRequests", "", ErrUnreachable},
		{"Wasabi", 307, "TemporaryRedirect", "", errRedirected},
		{"proxy", 301, "", "", errRedirected},
		{"any", 501, "NotImplemented", "", errRefused},
		{"any", 403, "AccessDenied", "no access to home/retention/worm", ErrDenied},
		{"any", 400, "InvalidRequest", "echo " + testKeyID + testSecret + testToken, errRefused},
		{"proxy", 413, "", "", errTooLarge},
		{"proxy", 502, "", "", ErrUnreachable},
		{"proxy", 507, "", "", ErrFull},
	} {
		t.Run(fmt.Sprint(test.server, " ", test.status, " ", test.code), func(t *testing.T) {
			endpoint := serve(t, func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(test.status)
				if test.code != "" {
					fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", test.code, test.message)
				}
			})

			err := firstError(t, openAt(t, endpoint, "a"))
			if !errors.Is(err, test.want) {
				t.Fatalf("got %v, want %v", err, test.want)
			}
			checkNoCredentials(t, err.Error())
		})
	}
}

func TestWrongRegion(t *testing.T) {
	refusal := minio.ErrorResponse{Code: "AuthorizationHeaderMalformed", Region: "garage"}
	err := openAt(t, "http://127.0.0.1:1", "a").explain(refusal)
	if !strings.Contains(err.Error(), "the region is wrong: use garage") {
		t.Errorf("got %v, want the right region", err)
	}
}

// A redirect is the region's fault only on Amazon S3. These clients send no request.
func TestRedirect(t *testing.T) {
	refusal := minio.ErrorResponse{StatusCode: http.StatusMovedPermanently, Code: "PermanentRedirect", Region: "eu-central-1"}
	for endpoint, want := range map[string]string{
		"":                   "the region is wrong: use eu-central-1",
		"http://127.0.0.1:1": "use the provider's endpoint for its region, eu-central-1",
	} {
		if err := openAt(t, endpoint, "us-east-1").explain(refusal); !strings.Contains(err.Error(), want) {
			t.Errorf("endpoint %q: got %v, want %q", endpoint, err, want)
		}
	}
}

// A server that takes the bucket from the host name reads every path as an object's name.
func TestEndpointWithBucketName(t *testing.T) {
	endpoint := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("%s %s would write to the wrong place", r.Method, r.URL)
		}
		w.WriteHeader(http.StatusNotFound)
		io.WriteString(w, "<Error><Code>NoSuchKey</Code></Error>")
	})

	for _, region := range []string{"", "a"} {
		c := openAt(t, endpoint, region)
		_, listErr := c.List(t.Context(), "", false)
		_, testErr := c.SelfTest(t.Context())
		for _, err := range []error{listErr, testErr} {
			if !errors.Is(err, errVirtualHost) {
				t.Errorf("region %q: got %v, want %v", region, err, errVirtualHost)
			}
		}
	}

	if err := firstError(t, openAt(t, endpoint, "")); !errors.Is(err, errVirtualHost) {
		t.Errorf("download: got %v, want %v", err, errVirtualHost)
	}
}

func TestServerTextIsLimited(t *testing.T) {
	refusal := minio.ErrorResponse{Code: "Odd", Message: strings.Repeat("\x1b[2J\n", 1000)}
	text := openAt(t, "http://127.0.0.1:1", "").explain(refusal).Error()
	if len(text) > 2*maxDetail || strings.ContainsAny(text, "\x1b\n") {
		t.Errorf("got %q", text)
	}
}

func TestSizeNamesTheCause(t *testing.T) {
	endpoint := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		io.WriteString(w, "<Error><Code>RequestTimeTooSkewed</Code></Error>")
	})
	if _, err := openAt(t, endpoint, "a").Size(t.Context(), "x"); !errors.Is(err, errClockSkew) {
		t.Errorf("got %v, want %v", err, errClockSkew)
	}
}

func TestWebServerIsNoOutage(t *testing.T) {
	endpoint := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "<!DOCTYPE html><html><head><meta charset=utf-8></head></html>")
	})
	for _, region := range []string{"", "a"} {
		c := openAt(t, endpoint, region)
		if err := c.CheckOwner(t.Context()); !errors.Is(err, errRefused) {
			t.Errorf("marker in region %q: got %v, want %v", region, err, errRefused)
		}
		if _, err := c.List(t.Context(), "", true); !errors.Is(err, errRefused) {
			t.Errorf("listing in region %q: got %v, want %v", region, err, errRefused)
		}
	}
}

func TestTLSErrors(t *testing.T) {
	untrusted := httptest.NewUnstartedServer(http.NotFoundHandler())
	untrusted.Config.ErrorLog = log.New(io.Discard, "", 0)
	untrusted.StartTLS()
	defer untrusted.Close()

	plain := strings.Replace(serve(t, http.NotFound), "http:", "https:", 1)
	for endpoint, want := range map[string]string{untrusted.URL: "not trusted", plain: "does not use TLS"} {
		err := firstError(t, openAt(t, endpoint, "a"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
