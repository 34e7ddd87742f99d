package phones

import (
	"bufio"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"hearth/app/internal/foldersync"
)

// resource is a file, directory or folder in a response.
type resource struct {
	foldersync.Info // its Name is the path element
	displayName     string
}

// propfind sends the same properties whatever the body asks for. It has the whole listing
// before it sends the status, because apps delete the files that they no longer see.
func propfind(w http.ResponseWriter, r *request) error {
	self, err := statTarget(r)
	if err != nil {
		return err
	}

	w.Header().Set("Content-Type", "application/xml; charset=utf-8")
	var members []resource
	switch depth := r.Header.Get("Depth"); {
	case depth == "0" || !self.IsDir:
	case depth == "1":
		if members, err = listTarget(r); err != nil {
			return err
		}
	default: // no Depth means infinity, and one level would pass for the whole tree
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, xml.Header, `<D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>`)
		return nil
	}

	w.WriteHeader(http.StatusMultiStatus)
	writeMultistatus(bufio.NewWriter(renewingWriter{w}), path.Join("/", r.root, r.path), self, members)
	return nil
}

func statTarget(r *request) (resource, error) {
	if r.files == nil {
		return resource{Info: foldersync.Info{IsDir: true, Modified: time.Now()}}, nil
	}

	info, err := r.files.Stat(r.path)
	if r.path == "." {
		return resource{info, r.registry.displayName(r.folder)}, err
	}
	return resource{info, info.Name}, err
}

// listTarget lists a directory. At "/" it lists the folders, also those that are unavailable.
func listTarget(r *request) (members []resource, err error) {
	if r.files == nil {
		for _, f := range r.folders {
			info := foldersync.Info{Name: f.Name, IsDir: true, Modified: time.Now()}
			members = append(members, resource{info, r.registry.displayName(f)})
		}
		return members, nil
	}

	infos, err := r.files.List(r.path)
	members = make([]resource, len(infos))
	for i, info := range infos {
		members[i] = resource{info, info.Name}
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
