package phones

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"hearth/app/internal/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/escape"
	"hearth/relay/durable"
)

// idFile, in a folder's state directory, identifies the folder. It stays when the folder moves,
// and is deleted when the folder is removed, so that no later folder at its path is served.
const idFile = "phone-id"

// folder is a synced folder that phones know.
type folder struct {
	Name   string `json:"name"` // in URLs; never changes
	Title  string `json:"title"`
	ID     string `json:"id"`
	Stream string `json:"stream"`
}

// dir returns the folder's current path, or "" if it is no longer synced.
func (f folder) dir(data string) string {
	synced, _ := foldersync.List(data) // an unreadable folder is not served
	for _, r := range synced {
		id, err := durable.ReadFile(filepath.Join(r.StateDir(), idFile))
		if err == nil && string(id) == f.ID {
			return r.Dir
		}
	}
	return ""
}

// register returns the name of the synced folder at dir, and chooses it the first time.
func (reg *registry) register(data, dir string) (string, error) {
	state := foldersync.StateDir(data, dir)
	f := folder{Title: filepath.Base(foldersync.Resolve(dir)), Stream: foldersync.SavedStream(state)}
	if dir == "" || f.Stream == "" {
		return "", terminal.WithHint(fmt.Errorf("%q is not a synced folder of this computer", dir), `name a whole folder, after "hearth sync DIR --once" with the same --data`)
	}
	foldersync.Follow(data, dir) // records the path of an earlier release's folder

	id, err := durable.ReadFile(filepath.Join(state, idFile))
	if errors.Is(err, fs.ErrNotExist) {
		id = []byte(rand.Text())
		err = durable.WriteFile(filepath.Join(state, idFile), id)
	}
	if err != nil {
		return "", err
	}
	f.ID = string(id)

	i := slices.IndexFunc(reg.Folders, func(known folder) bool { return known.ID == f.ID })
	if i < 0 { // it may have been removed and joined again
		i = slices.IndexFunc(reg.Folders, func(known folder) bool { return known.Stream == f.Stream && known.dir(data) == "" })
	}
	if i >= 0 {
		f.Name = reg.Folders[i].Name
		reg.Folders[i] = f
		return f.Name, nil
	}

	base := slug(f.Title, "folder")
	f.Name = base
	for n := 2; slices.ContainsFunc(reg.Folders, func(known folder) bool { return known.Name == f.Name }); n++ {
		f.Name = fmt.Sprintf("%s-%d", base, n)
	}
	reg.Folders = append(reg.Folders, f)
	return f.Name, nil
}

var (
	accents    = regexp.MustCompile(`[\pM'’]`)
	separators = regexp.MustCompile(`[^a-z0-9]+`)
)

// slug returns the ASCII letters and digits of text, in words, or fallback if there are none.
func slug(text, fallback string) string {
	text = strings.ToLower(norm.NFKD.String(text))
	text = accents.ReplaceAllString(text, "")
	text = separators.ReplaceAllString(text, "-")
	text = escape.Truncate(text, maxName)
	return cmp.Or(strings.Trim(text, "-"), fallback)
}
