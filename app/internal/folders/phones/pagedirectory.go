package phones

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/escape"
)

const (
	entriesPerPage = 200 // directories and files
	monthLayout    = "January 2006"

	// allLacking takes the place of a count of zero, which would say that the files are gone.
	allLacking = "Files are not on the computer"
)

// directoryPage is a part of a directory, for the template.
type directoryPage struct {
	Name, Summary, Note string
	View                string // "grid" or "list"
	Dirs, Files         []pageEntry
	Next                string // the URL of the next page; empty on the last page
	Empty               bool   // the whole directory
	ReadOnly            bool
}

// pageEntry is a link to a folder, directory or file.
type pageEntry struct {
	Name, URL, Detail, Date string
	Month                   string // set on the first file of a month
	Kind                    string // "image", "video", "audio", "text" or "file"
	Thumbnail               string // a URL
	Type                    string // of an image that only the browser may be able to decode
}

// serveDirectory serves the phone's folders at "/", and otherwise a directory.
func (p *page) serveDirectory(w http.ResponseWriter, r *request) {
	if r.files == nil {
		p.serveFolders(w, r)
		return
	}
	if !strings.HasSuffix(r.URL.Path, "/") {
		http.Redirect(w, r.Request, "./"+escape.URLComponent(path.Base(r.URL.Path))+"/", http.StatusFound)
		return
	}

	view := directoryPage{Name: path.Base(r.path), ReadOnly: r.phone.ReadOnly}
	if r.path == "." {
		view.Name = r.folder.Title
	}

	infos, err := listVisible(r.target)
	incomplete, isIncomplete := errors.AsType[*foldersync.IncompleteError](err)
	if isIncomplete {
		view.Note = describeIncomplete(incomplete)
	} else if err != nil {
		refuse(w, r.Request, err)
		return
	}

	slices.SortFunc(infos, compareEntries)
	view.Summary, view.View = summarize(infos)
	if chosen := r.URL.Query().Get("view"); chosen == "grid" || chosen == "list" {
		view.View = chosen
	}

	if len(infos) == 0 && isIncomplete {
		view.Summary = allLacking
	}

	view.Empty = len(infos) == 0 && !isIncomplete
	view.fill(r.URL.Path, infos, parseCursor(r.URL.Query()))
	render(w, http.StatusOK, "directory", view)
}

func (p *page) serveFolders(w http.ResponseWriter, r *request) {
	var entries []pageEntry
	for _, f := range r.folders {
		entries = append(entries, pageEntry{Name: f.Title, URL: "/" + escape.URLComponent(f.Name) + "/", Detail: countItems(r, f)})
	}

	render(w, http.StatusOK, "folders", map[string]any{
		"Computer": localrelay.DeviceName(p.data)(),
		"Folders":  entries,
		"ReadOnly": r.phone.ReadOnly,
		"Plain":    !r.secure,
	})
}

// countItems describes the top level of a folder.
func countItems(r *request, f folder) string {
	root, err := r.locate("/" + f.Name)
	if err != nil {
		return "Not available"
	}

	infos, err := listVisible(root)
	isIncomplete := errors.Is(err, foldersync.ErrIncomplete)
	switch {
	case err != nil && !isIncomplete:
		return "Not available"
	case len(infos) == 0 && isIncomplete:
		return allLacking
	}
	return countOf(len(infos), "item")
}

// listVisible lists a directory without scratch files and names that start with a dot.
func listVisible(dir target) ([]foldersync.Info, error) {
	infos, err := dir.files.List(dir.path)
	isHidden := func(info foldersync.Info) bool { return strings.HasPrefix(info.Name, ".") || info.IsScratch() }
	return slices.DeleteFunc(infos, isHidden), err
}

// compareEntries orders directories first, by name, and then files, newest first. No two entries are equal.
func compareEntries(a, b foldersync.Info) int {
	switch {
	case a.IsDir && b.IsDir:
		folded := strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
		return cmp.Or(folded, strings.Compare(a.Name, b.Name))
	case a.IsDir:
		return -1
	case b.IsDir:
		return 1
	}
	return cmp.Or(b.Modified.Compare(a.Modified), strings.Compare(a.Name, b.Name))
}

// formatCursor returns the query for the page after the entry last. An index would skip or repeat
// entries when the directory changes.
func formatCursor(last foldersync.Info) url.Values {
	query := url.Values{"after": {last.Name}}
	if !last.IsDir {
		query.Set("modified", fmt.Sprintf("%d.%09d", last.Modified.Unix(), last.Modified.Nanosecond()))
	}
	return query
}

// parseCursor is the inverse of formatCursor. Without a cursor, its result precedes all entries.
func parseCursor(query url.Values) foldersync.Info {
	var seconds, nanoseconds int64
	_, noDate := fmt.Sscanf(query.Get("modified"), "%d.%d", &seconds, &nanoseconds)
	return foldersync.Info{Name: query.Get("after"), IsDir: noDate != nil, Modified: time.Unix(seconds, nanoseconds)}
}

// summarize counts a directory's entries, and chooses the grid if most files are photos and videos.
func summarize(infos []foldersync.Info) (summary, view string) {
	var files, pictures int
	for _, info := range infos {
		if info.IsDir {
			continue
		}
		files++
		if kind, _ := kindOf(info.Name); kind == "image" || kind == "video" {
			pictures++
		}
	}

	summary = countOf(files, "file")
	if dirs := len(infos) - files; dirs > 0 {
		summary = countOf(dirs, "folder") + " · " + summary
	}

	if pictures > files/2 {
		return summary, "grid"
	}
	return summary, "list"
}

// fill adds the page of the sorted infos that follows the entry after, which may be gone. They are
// in the directory at the decoded URL path dir.
func (d *directoryPage) fill(dir string, infos []foldersync.Info, after foldersync.Info) {
	start, found := slices.BinarySearchFunc(infos, after, compareEntries)
	if found {
		start++
	}

	end := min(start+entriesPerPage, len(infos))
	if end < len(infos) {
		query := formatCursor(infos[end-1])
		query.Set("view", d.View)
		d.Next = "?" + query.Encode()
	}

	previous := after
	for _, info := range infos[start:end] {
		if info.IsDir {
			d.Dirs = append(d.Dirs, pageEntry{Name: info.Name, URL: "./" + escape.URLComponent(info.Name) + "/"})
			continue
		}

		entry := fileEntry(dir, info)
		month := info.Modified.Format(monthLayout)
		if previous.IsDir || previous.Modified.Format(monthLayout) != month {
			entry.Month = month
		}
		d.Files = append(d.Files, entry)
		previous = info
	}
}

func fileEntry(dir string, info foldersync.Info) pageEntry {
	kind, contentType := kindOf(info.Name)
	entry := pageEntry{
		Name:   info.Name,
		URL:    "./" + escape.URLComponent(info.Name),
		Detail: humanize.Bytes(uint64(info.Size)),
		Date:   info.Modified.Format("2 Jan 2006"),
		Kind:   kind,
	}

	if _, ok := imageFormats[contentType]; ok {
		// The ETag changes the URL with the file, so the browser can keep the thumbnail.
		thumbnail := url.URL{Path: "/.hearth/thumbnail" + dir + info.Name, RawQuery: "v=" + url.QueryEscape(info.ETag)}
		entry.Thumbnail = thumbnail.String()
	} else if kind == "image" {
		entry.Type = contentType
	}
	return entry
}

// kindOf returns the [pageEntry.Kind] and the media type of a file.
func kindOf(name string) (kind, contentType string) {
	contentType, _ = mediaType(name)
	kind, _, _ = strings.Cut(contentType, "/")
	if kind == "application" {
		kind = "file"
	}
	return kind, contentType
}

func countOf(n int, noun string) string {
	return humanize.Comma(int64(n)) + " " + english.PluralWord(n, noun, "")
}
