package phones

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/gofrs/flock"
	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/wake"
	"hearth/relay/admin/computer"
	"hearth/relay/datafolder"
)

const (
	maxName     = 64  // characters
	maxPhones   = 100 // far more than a household has
	maxSecrets  = 100 // passwords of a phone, and also its cookies
	maxNetworks = 16  // of a phone; the oldest is dropped

	codeLifetime = 10 * time.Minute

	// waitTimeout limits the wait for another process's edit, and for the server to apply one.
	waitTimeout  = 5 * time.Second
	waitInterval = 10 * time.Millisecond
)

var _ computer.Phones = (*Store)(nil)

// Store manages the phones of a data folder. The server may run in any process, or not at all.
type Store struct {
	data    string
	changed chan struct{} // wakes a server in this process; otherwise nil
}

// NewStore returns the store of a data folder.
func NewStore(data string) *Store { return &Store{data: data} }

// AddPhone implements [computer.Phones]. A changed phone keeps its secrets.
func (s *Store) AddPhone(r computer.PhoneRequest) (computer.PhoneCode, error) {
	name := cleanName(r.Name)
	if name == "" || utf8.RuneCountInString(name) > maxName || escape.TerminalLine(name) != name {
		return computer.PhoneCode{}, fmt.Errorf("a phone's name must have 1 to %d printable characters", maxName)
	}
	if len(r.Dirs) == 0 {
		return computer.PhoneCode{}, errors.New("a phone needs at least one folder")
	}

	return s.issueCode(func(reg *registry) (*phone, error) {
		folders, err := reg.registerAll(s.data, r.Dirs)
		return &phone{Name: name, Folders: folders, ReadOnly: r.ReadOnly, HTTP: r.HTTP}, err
	})
}

// NewPhoneCode returns a new pairing code for a phone, and keeps its rights. Like AddPhone, it
// admits this computer's current networks, on which the code is scanned.
func (s *Store) NewPhoneCode(name string) (computer.PhoneCode, error) {
	return s.issueCode(func(reg *registry) (*phone, error) {
		old := reg.named(name)
		if old == nil {
			return nil, cause.WithHint(fmt.Errorf("no phone has the name %.80q", name), `name the folders of a new phone: "hearth phones add NAME DIR"`)
		}
		return &phone{Name: old.Name, Folders: old.Folders, ReadOnly: old.ReadOnly, HTTP: old.HTTP}, nil
	})
}

// issueCode saves a phone with a new code. describe returns its name and rights.
func (s *Store) issueCode(describe func(*registry) (*phone, error)) (computer.PhoneCode, error) {
	e, err := readEndpoint(s.data)
	if err != nil {
		return computer.PhoneCode{}, err
	}

	code := newSecret()
	var p *phone
	err = s.apply(func(reg *registry) (err error) {
		if p, err = describe(reg); err != nil {
			return err
		}
		p.ID = rand.Text()
		p.Networks = e.privateNetworks()
		p.Code = digest(code)
		p.CodeExpires = time.Now().Add(codeLifetime)

		err = reg.put(s.data, p)
		if err == nil && e.host(p) == "" {
			return errors.New("this computer is on no private network or VPN: connect it to the phone's Wi-Fi, and check phone_listen if you have set it")
		}
		return err
	})
	if err != nil {
		return computer.PhoneCode{}, err
	}

	st := s.status()
	result := computer.PhoneCode{URL: e.url(p, st) + pairPath[1:] + "#" + code, Expires: p.CodeExpires}
	if !e.Listen.IsLoopback() {
		result.FirewallTodo, result.FirewallCommand = s.inbound(e, st).FirewallRule()
	}
	return result, nil
}

func cleanName(name string) string { return norm.NFC.String(strings.TrimSpace(name)) }

// registerAll returns the sorted names of the synced folders at dirs.
func (reg *registry) registerAll(data string, dirs []string) (names []string, err error) {
	for _, dir := range dirs {
		name, err := reg.register(data, dir)
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// put adds p in the place of any phone with its name.
func (reg *registry) put(data string, p *phone) (err error) {
	if p.Owner, err = datafolder.FolderID(data); err != nil {
		return err
	}

	old := reg.named(p.Name)
	if old == nil {
		if len(reg.Phones) >= maxPhones {
			return fmt.Errorf("there are already %d phones: revoke one first", maxPhones)
		}
		reg.Phones = append(reg.Phones, p)
		return nil
	}

	if old.Owner == p.Owner { // the original of a copy may have revoked these secrets since
		p.ID = old.ID
		p.Cookies = old.Cookies
		p.Passwords = old.Passwords
		p.Networks = mergeNetworks(p.Networks, old.Networks)
	}
	*old = *p
	return nil
}

// NewPhonePassword implements [computer.Phones]. Earlier passwords stay valid.
func (s *Store) NewPhonePassword(name string) (computer.PhoneLogin, error) {
	e, err := readEndpoint(s.data)
	if err != nil {
		return computer.PhoneLogin{}, err
	}

	var login computer.PhoneLogin
	_, err = s.edit(func(reg *registry) (err error) {
		p := reg.named(name)
		if p == nil {
			return unknownPhone(name)
		}
		if owner, _ := datafolder.FolderID(s.data); owner != p.Owner {
			return errors.New("this data folder was copied or moved: first " + newCodeAdvice)
		}

		st := s.status()
		login.User = p.user()
		login.URL = e.url(p, st)
		login.LocalURL = e.localURL(p, st)
		if login.URL == "" {
			return errors.New("this computer is not on the phone's network: connect it, or " + newCodeAdvice)
		}
		login.Password, err = p.addPassword()
		return err
	})
	return login, err
}

// RevokePhone implements [computer.Phones]. The thumbnails go with the last phone.
func (s *Store) RevokePhone(name string) error {
	last := false
	err := s.apply(func(reg *registry) error {
		p := reg.named(name)
		if p == nil {
			return unknownPhone(name)
		}
		reg.Phones = slices.DeleteFunc(reg.Phones, func(other *phone) bool { return other == p })
		last = len(reg.Phones) == 0
		return nil
	})
	if err != nil || !last {
		return err
	}

	if err := os.RemoveAll(filepath.Join(s.data, thumbnailsDir)); err != nil {
		return fmt.Errorf("the phone is revoked, but its thumbnails remain: %w", err)
	}
	return nil
}

func unknownPhone(name string) error {
	return cause.WithHint(fmt.Errorf("no phone has the name %.80q", name), `"hearth phones" lists the phones`)
}

// edit changes phones.json under its lock, and returns the new version.
func (s *Store) edit(change func(*registry) error) (version string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()

	lock := flock.New(filepath.Join(s.data, editLock), flock.SetPermissions(0o600))
	_, err = lock.TryLockContext(ctx, waitInterval)
	if errors.Is(err, fs.ErrNotExist) {
		return "", cause.WithHint(fmt.Errorf("the data folder %s does not exist", s.data), "sync a folder first, or choose another data folder with --data")
	}
	if err != nil {
		return "", fmt.Errorf("cannot lock the phones of the data folder %s: %w", s.data, err)
	}
	defer lock.Close()

	reg, err := readRegistry(s.data, nil)
	if err != nil {
		return "", err
	}
	if err := change(reg); err != nil {
		return "", err
	}
	if err := reg.write(s.data); err != nil {
		return "", fmt.Errorf("cannot save the phones: %w", err)
	}
	return reg.version, nil
}

// apply is like edit, but also waits until a running server has applied the change.
func (s *Store) apply(change func(*registry) error) error {
	version, err := s.edit(change)
	if err != nil {
		return err
	}
	wake.Signal(s.changed)

	// On a full disk, the server applies the change but cannot say so.
	for start := time.Now(); time.Since(start) < waitTimeout; time.Sleep(waitInterval) {
		if st := s.status(); !st.running || st.Version == version {
			break
		}
	}
	return nil
}
