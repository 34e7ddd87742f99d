package phones

import (
	"bufio"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"hearth/app/internal/folders/foldersync"
)

// maxTreeEntries limits a listing of infinite depth. It equals the limit of one directory.
const maxTreeEntries = 100_000

var (
	errDepth       = errors.New("the tree cannot be listed at this depth")
	errTreeChanged = &refusal{http.StatusServiceUnavailable, "A directory has changed during the listing. Try again."}
)

// resource is a file, directory or folder in a response.
type resource struct {
	foldersync.Info // its Name is the path below the request's target
	displayName     string
}

// propfind sends the same properties whatever the body asks for. It has the whole listing
// before it sends the status, because apps delete the files that they no longer see.
func propfind(w http.ResponseWriter, r *request) error {
	self, err := statTarget(r)
	if err != nil {
		r.noteListing(r.target, err)
		return err
	}

	w.Header().Set("Content-Type", "application/xml; charset=utf-8")
	var members []resource
	switch depth := r.Header.Get("Depth"); {
	case depth == "0" || !self.IsDir:
	case depth == "1":
		members, err = listTarget(r, r.target)
	case depth == "" || strings.EqualFold(depth, "infinity"):
		members, err = listTree(r, maxTreeEntries)
	default:
		err = errDepth
	}

	if errors.Is(err, errDepth) { // a part would pass for the whole tree
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, xml.Header, `<D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>`)
		return nil
	}
	if err != nil {
		return err
	}

	w.WriteHeader(http.StatusMultiStatus)
	writeMultistatus(bufio.NewWriter(renewingWriter{w}), path.Join("/", r.root, r.path), self, members)
	return nil
}

func statTarget(r *request) (resource, error) {
	if r.files == nil {
		return resource{IsDir: true, Modified: time.Now()}, nil
	}

	info, err := r.files.Stat(r.path)
	if r.path == "." {
		return resource{info, r.registry.displayName(r.folder)}, err
	}
	return resource{info, info.Name}, err
}

// listTarget lists a directory. At "/" it lists the folders, also those that are unavailable.
func listTarget(r *request, t target) (members []resource, err error) {
	if t.files == nil {
		for _, f := range r.folders {
			info := foldersync.Info{Name: f.Name, IsDir: true, Modified: time.Now()}
			members = append(members, resource{info, r.registry.displayName(f)})
		}
		return members, nil
	}

	infos, err := t.files.List(t.path)
	r.noteListing(t, err)

	members = make([]resource, len(infos))
	for i, info := range infos {
		members[i] = resource{info, info.Name}
	}
	return members, err
}

// listTree lists everything below the request's target, level by level. It returns errDepth for
// more than limit entries.
func listTree(r *request, limit int) ([]resource, error) {
	members, err := listTarget(r, r.target)
	for i := 0; err == nil && i < len(members); i++ {
		if len(members) > limit {
			return nil, errDepth
		}
		if members[i].IsDir {
			members, err = appendMembers(members, r, members[i].Name)
		}
	}
	return members, err
}

// appendMembers appends the entries of dir, which is below the request's target.
func appendMembers(members []resource, r *request, dir string) ([]resource, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	t, err := r.locate(r.URL.Path + "/" + dir)
	if err != nil {
		return nil, err
	}

	entries, err := listTarget(r, t)
	if errors.Is(err, foldersync.ErrNotFound) { // 404 would say that the whole tree is gone
		return nil, errTreeChanged
	}
	for _, entry := range entries {
		entry.Name = dir + "/" + entry.Name
		members = append(members, entry)
	}
	return members, err
}

// writeMultistatus describes self, which is at urlPath, and then its members. KeePassium
// depends on that order.
func writeMultistatus(w *bufio.Writer, urlPath string, self resource, members []resource) {
	href := encodePath(strings.TrimSuffix(urlPath, "/"))

	fmt.Fprint(w, xml.Header, `<D:multistatus xmlns:D="DAV:">`)
	writeProperties(w, href, self)
	for _, member := range members {
		writeProperties(w, href+"/"+encodePath(member.Name), member)
	}
	fmt.Fprintln(w, "</D:multistatus>")
	_ = w.Flush() // the client notices a truncated body
}

// writeProperties writes one response. A directory gets no ETag, because its own does not
// change with its files.
func writeProperties(w *bufio.Writer, href string, info resource) {
	if info.IsDir {
		href += "/"
	}
	fmt.Fprintf(w, "<D:response><D:href>%s</D:href><D:propstat><D:prop><D:displayname>", href)
	_ = xml.EscapeText(w, []byte(info.displayName)) // as for Flush
	fmt.Fprintf(w, "</D:displayname><D:getlastmodified>%s</D:getlastmodified>", httpDate(info.Modified))

	if info.IsDir {
		fmt.Fprint(w, "<D:resourcetype><D:collection/></D:resourcetype>")
	} else {
		contentType, _ := mediaType(info.Name)
		fmt.Fprintf(w, "<D:resourcetype/><D:getcontentlength>%d</D:getcontentlength>", info.Size)
		fmt.Fprintf(w, "<D:getcontenttype>%s</D:getcontenttype><D:getetag>%s</D:getetag>", contentType, info.ETag)
	}
	fmt.Fprintln(w, "</D:prop><D:status>HTTP/1.1 200 OK</D:status></D:propstat></D:response>")
}

var queryToPath = strings.NewReplacer("+", "%20", "%2F", "/")

// encodePath percent-encodes all but slashes and unreserved characters. Apps read a + as a
// space, and an @ as the end of a password.
func encodePath(text string) string { return queryToPath.Replace(url.QueryEscape(text)) }

func httpDate(t time.Time) string { return t.UTC().Format(http.TimeFormat) }
