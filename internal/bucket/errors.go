package bucket

import (
	"cmp"
	"crypto/tls"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
)

// Causes that callers act on. The errors of a [Client] wrap them.
var (
	ErrNotFound    = errors.New("the object does not exist")
	ErrUnreachable = errors.New("the server is unreachable or failing: check the network, the endpoint and the provider's status")
	ErrFull        = errors.New("the bucket is full: raise its quota or the account's cap, or keep less in it")
	ErrLocked      = errors.New("a retention lock refuses to change or delete the object")
	ErrWrongKey    = errors.New("the key is wrong or has expired: check the key ID and the secret")
	ErrDenied      = errors.New("access is denied: check the key, and allow it to list, read, write and delete under this prefix")
)

var (
	errNoKey       = errors.New("the credentials are missing")
	errNoBucket    = errors.New("the bucket does not exist: check its name and the endpoint, or create it")
	errWrongRegion = errors.New("the region is wrong")
	errRedirected  = errors.New("the bucket is at another endpoint: use the provider's endpoint for its region")
	errVirtualHost = errors.New("the endpoint must not begin with the bucket's name: remove that part, as in https://s3.example.com")
	errClockSkew   = errors.New("this computer's clock differs too much from the server's: correct the date and time")
	errChecksum    = errors.New("an upload was damaged on its way: check the network and this computer's memory")
	errArchived    = errors.New("the object is in cold storage: restore it there, and remove the lifecycle rule that moved it")
	errCapped      = errors.New("the account's daily cap on downloads or requests is reached: raise it at the provider")
	errTooLarge    = errors.New("the upload is too large: let the proxy in front of the server accept larger requests")
	errTruncated   = errors.New("the object is shorter than expected")
	errRefused     = errors.New("the server refused the request: check that the endpoint serves the S3 API")
)

// causes maps the code and message of a response to its cause; the first match wins.
// Providers share few codes, and many send only AccessDenied or InvalidRequest with a message.
var causes = []struct {
	pattern lazyregexp.Regexp
	cause   error
}{
	{lazyregexp.New(`^NoSuchKey:`), ErrNotFound},
	{lazyregexp.New(`^NoSuchBucket:`), errNoBucket},
	{lazyregexp.New(`^(RequestTimeTooSkewed|ExpiredRequest):|Date is too old|Timestamp .* in the (past|future)`), errClockSkew},
	{lazyregexp.New(`(?i)^(InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|InvalidToken|Unauthorized):|Forbidden: (Invalid signature|No such key)|access key .*has (length|expired)`), ErrWrongKey},
	{lazyregexp.New(`Credential is mal-formed|unexpected scope: \S*/\d{8}/`), ErrWrongKey}, // a secret with a slash as the key ID
	{lazyregexp.New(`^(AuthorizationHeaderMalformed|InvalidRegion|InvalidRegionName|PermanentRedirect|TemporaryRedirect|IllegalLocationConstraintException):`), errWrongRegion},
	{lazyregexp.New(`^\w*(QuotaExceeded|StorageFull|InsufficientStorage):|^507 |quota is reached|storage cap exceeded`), ErrFull},
	{lazyregexp.New(`cap exceeded`), errCapped},
	{lazyregexp.New(`(?i)^ObjectLocked|protected by object lock|WORM protected`), ErrLocked},
	{lazyregexp.New(`^(BadDigest|InvalidDigest|XAmzContent\w+Mismatch):`), errChecksum},
	{lazyregexp.New(`^InvalidObjectState:`), errArchived},
	{lazyregexp.New(`^InvalidRange:`), errTruncated},
	{lazyregexp.New(`^EntityTooLarge:|^413 `), errTooLarge},
	{lazyregexp.New(`^(AccessDenied|AllAccessDisabled|NotEntitled):`), ErrDenied},
	{lazyregexp.New(`^NotImplemented:|^501 |^InternalError: Last-Modified`), errRefused}, // the library reports the last for a web page
	{lazyregexp.New(`^(RequestTimeout|IncompleteBody|ClientDisconnect|SlowDown|InternalError|ServiceUnavailable):`), ErrUnreachable},
}

// isNoSuchKey reports whether err says that an object is missing. After a request that names
// only the bucket, the server has taken the bucket from the host name, and the path for an object.
func isNoSuchKey(err error) bool { return minio.ToErrorResponse(err).Code == minio.NoSuchKey }

// maxDetail limits the server's words in an error, in bytes.
const maxDetail = 200

// explain converts an error of the library to one that names its cause.
func (c *Client) explain(err error) error {
	detail, cause := c.classify(err)
	for _, secret := range []string{c.config.Secret, c.config.Token, c.config.KeyID} {
		if secret != "" {
			detail = strings.ReplaceAll(detail, secret, "…")
		}
	}

	if detail == "" {
		return fmt.Errorf("%s: %w", c.config.URL, cause)
	}
	return fmt.Errorf("%s: %w (%s)", c.config.URL, cause, escape.Abbreviate(escape.StripControls(detail), maxDetail))
}

func (c *Client) classify(err error) (detail string, cause error) {
	if errors.Is(err, errVirtualHost) {
		return "", err
	}

	r, answered := errors.AsType[minio.ErrorResponse](err)
	if !answered {
		return classifyTransport(err)
	}

	detail = r.Code + ": " + r.Message
	for _, known := range causes {
		if known.pattern().MatchString(detail) {
			cause = known.cause
			break
		}
	}

	// Only for Amazon does the library derive the endpoint from the region.
	redirected := r.StatusCode >= http.StatusMultipleChoices && r.StatusCode < http.StatusBadRequest &&
		!s3utils.IsAmazonEndpoint(*c.core.EndpointURL())
	hasRegion := r.Region != "" && regionPattern().MatchString(r.Region)
	switch {
	case redirected && hasRegion:
		return r.Code, fmt.Errorf("%w, %s", errRedirected, r.Region)
	case redirected:
		return r.Code, errRedirected
	case errors.Is(cause, errWrongRegion) && hasRegion:
		return r.Code, fmt.Errorf("%w: use %s", cause, r.Region)
	case errors.Is(cause, ErrWrongKey): // the message may quote a part of the key
		return r.Code, cause
	case r.StatusCode >= http.StatusInternalServerError, r.StatusCode == http.StatusTooManyRequests, r.StatusCode == http.StatusRequestTimeout:
		return detail, cmp.Or(cause, ErrUnreachable)
	}
	return detail, cmp.Or(cause, errRefused)
}

func classifyTransport(err error) (detail string, cause error) {
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}

	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, malformed := errors.AsType[*xml.SyntaxError](err)
	switch {
	case malformed:
		return "the response is not XML", errRefused
	case errors.Is(err, errPlainHTTP):
		return "", errPlainHTTP
	case errors.Is(err, http.ErrSchemeMismatch):
		return "", errors.New("the server does not use TLS: begin the endpoint with http://")
	case untrusted:
		return err.Error(), errors.New("the server's certificate is not trusted: check the endpoint and this computer's clock")
	}
	return err.Error(), ErrUnreachable
}
