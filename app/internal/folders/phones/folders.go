package phones

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
)

// idFile, in a folder's state directory, identifies the folder. It stays when the folder moves,
// and is deleted when the folder is removed, so that no later folder at its path is served.
const idFile = "phone-id"

// folder is a synced folder that phones know.
type folder struct {
	Name   string `json:"name"` // in URLs; never changes, because apps delete what they no longer see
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
		return "", cause.WithHint(fmt.Errorf("%q is not a synced folder of this computer", dir), `name a whole folder, after "hearth sync DIR --once" with the same --data`)
	}
	foldersync.Follow(data, dir) // records the path of an earlier release's folder

	id, err := durable.ReadFile(filepath.Join(state, idFile))
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(id) == 0 {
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

	base := pathName(f.Title)
	f.Name = base
	for n := 2; reg.lookup(f.Name) != (folder{}); n++ {
		f.Name = fmt.Sprintf("%s-%d", base, n)
	}
	reg.Folders = append(reg.Folders, f)
	return f.Name, nil
}

// lookup returns the folder that the first element of a path selects, or the zero folder. That is
// its name or else its title, in any case. It searches the folders of all phones, oldest first,
// so that neither a new folder nor a change of rights gives a path to another folder.
func (reg *registry) lookup(element string) folder {
	element = lowerCase(element)
	i := slices.IndexFunc(reg.Folders, func(f folder) bool { return f.Name == element })
	if i < 0 {
		i = slices.IndexFunc(reg.Folders, func(f folder) bool { return lowerCase(f.Title) == element })
	}
	if i < 0 {
		return folder{}
	}
	return reg.Folders[i]
}

// displayName returns the title of f, unless that is unsafe or no path to f. Some apps build
// paths from display names.
func (reg *registry) displayName(f folder) string {
	isPath := reg.lookup(f.Title) == f && !strings.HasPrefix(f.Title, ".")
	if isPath && escape.TerminalLine(f.Title) == f.Title {
		return f.Title
	}
	return f.Name
}

// appNames returns the path elements to enter in an app. Release 0.4 gave every folder an ASCII
// name, such as "folder", so the title takes the place of such a name.
func (reg *registry) appNames(folders []folder) (names []string) {
	for _, f := range folders {
		if strings.HasPrefix(f.Name, pathName(f.Title)) {
			names = append(names, f.Name)
		} else {
			names = append(names, lowerCase(reg.displayName(f)))
		}
	}
	return names
}

func lowerCase(text string) string { return norm.NFC.String(strings.ToLower(norm.NFC.String(text))) }

// pathName returns the words of a title in lower case. They are ASCII if that costs only accents.
func pathName(title string) string {
	needsUnicode := func(r rune) bool { return r > unicode.MaxASCII && unicode.In(r, unicode.L, unicode.N, unicode.So) }
	if !strings.ContainsFunc(norm.NFKD.String(title), needsUnicode) {
		return slug(title, "folder")
	}

	name := unicodeSeparators().ReplaceAllString(lowerCase(title), "-")
	return cmp.Or(strings.Trim(name, "-"), "folder")
}

var (
	// unicodeSeparators matches all but letters, digits, emoji and joiners.
	unicodeSeparators = lazyregexp.New(`[^\pL\pM\pN\p{So}\x{200c}\x{200d}]+`)

	accents    = lazyregexp.New(`[\pM'’]`)
	separators = lazyregexp.New(`[^a-z0-9]+`)
)

// slug returns the ASCII letters and digits of text, in words, or fallback if there are none.
func slug(text, fallback string) string {
	text = strings.ToLower(norm.NFKD.String(text))
	text = accents().ReplaceAllString(text, "")
	text = separators().ReplaceAllString(text, "-")
	text = escape.Truncate(text, maxName)
	return cmp.Or(strings.Trim(text, "-"), fallback)
}
