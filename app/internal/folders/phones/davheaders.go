package phones

import (
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/lazyregexp"
)

// precondition returns the condition that a request sets for its path (RFC 9110, section 13).
// It refuses one that it cannot check, which could otherwise overwrite a newer file.
func precondition(header http.Header) (foldersync.Condition, error) {
	match := strings.Join(header.Values("If-Match"), ",")
	noneMatch := strings.Join(header.Values("If-None-Match"), ",")
	noneMatch = strings.ReplaceAll(noneMatch, "W/", "") // this header compares weakly

	if header.Get("If") != "" {
		return nil, &refusal{http.StatusBadRequest, "The If header is not supported. Use If-Match."}
	}
	return func(etag string) bool {
		return (match == "" || listsETag(match, etag)) && !listsETag(noneMatch, etag)
	}, nil
}

// requireUnmodified adds If-Unmodified-Since to a condition. The result holds only for the version
// whose date was checked. RFC 9110 ignores the header beside If-Match, and if it is no date.
func requireUnmodified(r *request, condition foldersync.Condition) (foldersync.Condition, error) {
	since, _ := http.ParseTime(r.Header.Get("If-Unmodified-Since"))
	if since.IsZero() || r.Header.Get("If-Match") != "" {
		return condition, nil
	}

	info, err := r.files.Stat(r.path)
	if err != nil && !errors.Is(err, foldersync.ErrNotFound) {
		return nil, err
	}
	if info.Modified.Unix() > since.Unix() {
		return nil, foldersync.ErrPrecondition
	}
	return func(etag string) bool { return etag == info.ETag && condition(etag) }, nil
}

// noteMatch records that the app has the current version of a file, if its If-Match names that version.
func noteMatch(r *request) {
	if r.Header.Get("If-Match") == "" {
		return
	}

	info, err := r.files.Stat(r.path)
	if err == nil && namesVersion(r.Header.Values("If-Match"), info) {
		r.seen.Add(r.files, r.path, info)
	}
}

// namesVersion reports whether a header's values have the entity tag of info. A "*" names no version.
func namesVersion(values []string, info foldersync.Info) bool {
	list := strings.Join(values, ",")
	return !strings.Contains(list, "*") && listsETag(list, info.ETag)
}

// listsETag reports whether a list of entity tags covers etag, which is "" for no file. Quotes
// are optional, because npm's webdav strips them. An invalid tag, like Joplin's, matches nothing.
func listsETag(list, etag string) bool {
	for tag := range strings.SplitSeq(list, ",") {
		tag = strings.TrimSpace(tag)
		if tag == "*" || tag == etag || `"`+tag+`"` == etag {
			return etag != ""
		}
	}
	return false
}

// unixSeconds allows 11 digits. A longer number counts milliseconds or a smaller unit.
var unixSeconds = lazyregexp.New(`^-?[0-9]{1,11}(\.[0-9]+)?$`)

// parseMtime parses X-OC-Mtime: seconds since 1970, with or without a fraction. It returns the
// zero time for other text.
func parseMtime(text string) time.Time {
	if !unixSeconds().MatchString(text) {
		return time.Time{}
	}

	elapsed, err := time.ParseDuration(text + "s")
	if err != nil { // more than 292 years
		seconds, _ := strconv.ParseFloat(text, 64) // the pattern has checked it
		return time.UnixMicro(int64(seconds * 1e6))
	}
	return time.Unix(0, 0).Add(elapsed)
}

// destination returns the target of MOVE or COPY, and its condition.
func destination(r *request) (target, foldersync.Condition, error) {
	overwrite := strings.ToUpper(r.Header.Get("Overwrite"))
	if overwrite != "" && overwrite != "T" && overwrite != "F" {
		return target{}, nil, &refusal{http.StatusBadRequest, "Overwrite must be T or F."}
	}
	path, err := parseDestination(r.Header.Get("Destination"), r.Host)
	if err != nil {
		return target{}, nil, err
	}

	to, err := r.locate(path)
	return to, func(etag string) bool { return etag == "" || overwrite != "F" }, err
}

// parseDestination returns the decoded path of a URL on host. Spaces may be unencoded, as from
// Keepass2Android. A query or a fragment is refused, because the rest would name another file.
func parseDestination(text, host string) (string, error) {
	u, err := url.Parse(text)
	if err != nil || strings.ContainsAny(text, "?#") || !strings.HasPrefix(u.Path, "/") {
		return "", &refusal{http.StatusBadRequest, "Destination must be a URL or an absolute path, with %, ? and # percent-encoded."}
	}

	own := url.URL{Host: host}
	if u.Host != "" && !strings.EqualFold(u.Hostname(), own.Hostname()) {
		return "", &refusal{http.StatusBadGateway, "The destination is on another server."}
	}
	return u.Path, nil
}
