package phones

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/durable"
)

// Files in the data folder.
const (
	phonesFile = "phones.json"
	editLock   = "phones.lock"
	serverLock = "phones-server.lock"
	statusFile = "phones-status.json"
	seenFile   = "phones-seen.json"
	certFile   = "phones-tls.pem"

	thumbnailsDir = "thumbnails"
)

// registry is the content of phones.json.
type registry struct {
	Folders []folder `json:"folders"` // also those that no phone has now, so that names last
	Phones  []*phone `json:"phones"`

	version string // the digest of the file; empty if there is none
}

// phone is a phone with its rights, and the digests of its secrets.
type phone struct {
	ID       string         `json:"id"`
	Name     string         `json:"name"`
	Owner    string         `json:"owner"`   // the ID of the data folder; a copy does not serve the phone
	Folders  []string       `json:"folders"` // by name, sorted
	ReadOnly bool           `json:"read_only"`
	HTTP     bool           `json:"http"`
	Networks []netip.Prefix `json:"networks"`

	Code        string    `json:"code,omitempty"`
	CodeExpires time.Time `json:"code_expires,omitzero"`
	Cookies     []string  `json:"cookies,omitempty"`
	Passwords   []string  `json:"passwords,omitempty"`
}

// covers reports whether p has all the rights of former.
func (p *phone) covers(former *phone) bool {
	lostFolder := slices.ContainsFunc(former.Folders, func(name string) bool { return !slices.Contains(p.Folders, name) })
	lostWriting := p.ReadOnly && !former.ReadOnly
	lostHTTP := !p.HTTP && former.HTTP
	return !lostFolder && !lostWriting && !lostHTTP
}

// user returns the user name for Basic authentication.
func (p *phone) user() string { return slug(p.Name, "phone") }

// find returns the first phone that matches, or nil.
func (reg *registry) find(match func(*phone) bool) *phone {
	if i := slices.IndexFunc(reg.Phones, match); i >= 0 {
		return reg.Phones[i]
	}
	return nil
}

func (reg *registry) named(name string) *phone {
	return reg.find(func(p *phone) bool { return strings.EqualFold(p.Name, cleanName(name)) })
}

func (reg *registry) foldersOf(p *phone) (list []folder) {
	for _, f := range reg.Folders {
		if slices.Contains(p.Folders, f.Name) {
			list = append(list, f)
		}
	}
	slices.SortFunc(list, func(a, b folder) int { return strings.Compare(a.Name, b.Name) })
	return list
}

// readRegistry reads phones.json. It returns known, which may be nil, if the file is unchanged.
func readRegistry(data string, known *registry) (*registry, error) {
	path := filepath.Join(data, phonesFile)
	text, err := durable.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return new(registry), nil
	}
	if err != nil {
		return nil, err
	}

	reg := &registry{version: digest(string(bytes.TrimSpace(text)))}
	if known != nil && known.version == reg.version {
		return known, nil
	}
	if json.Unmarshal(text, reg) != nil || slices.Contains(reg.Phones, nil) {
		return nil, fmt.Errorf("%s is corrupt, so no phone is served: delete it and add the phones again", path)
	}
	return reg, nil
}

// write replaces phones.json. A full disk must not prevent a revocation, so a shorter file is
// then written in place.
func (reg *registry) write(data string) error {
	text, err := json.MarshalIndent(reg, "", "  ")
	if err != nil {
		return err
	}
	reg.version = digest(string(text))

	path := filepath.Join(data, phonesFile)
	err = durable.WriteFile(path, append(text, '\n'))
	if durable.DiskFull(err) && overwrite(path, text) == nil {
		return nil
	}
	return err
}

// overwrite replaces the content of a file that is at least as long, and pads it with spaces.
func overwrite(path string, text []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return err
	}
	padding := int(info.Size()) - len(text)
	if padding < 0 {
		return io.ErrShortWrite
	}

	if _, err := f.Write(append(text, bytes.Repeat([]byte(" "), padding)...)); err != nil {
		return err
	}
	return f.Sync()
}
