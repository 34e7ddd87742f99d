package phones

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"hearth/internal/data/appstate"
	"hearth/relay/admin/computer"
	"hearth/relay/datafolder"
)

// status is what the server tells other processes, in its file.
type status struct {
	Version      string               `json:"version"` // of the registry that it has applied
	Port         uint16               `json:"port"`    // 0 unless it listens
	Program      string               `json:"program"` // the path of its executable, for the Windows firewall
	Problem      string               `json:"problem"`
	LastRequests map[string]time.Time `json:"last_requests"`      // by phone ID
	Failures     map[string]failure   `json:"failures,omitempty"` // by phone ID
	Refused      refusedAddress       `json:"refused,omitzero"`

	running bool
}

func (s *Store) status() status {
	st := appstate.ReadOptional[status](s.data, statusFile, nil) // a running server replaces a bad file

	lock := flock.New(filepath.Join(s.data, serverLock), flock.SetFlag(os.O_RDONLY))
	defer lock.Close()

	free, err := lock.TryRLock()
	st.running = err == nil && !free
	if !st.running {
		st.Port = 0
		st.Program = ""
	}
	return st
}

// Phones implements [computer.Phones].
func (s *Store) Phones() (list []computer.Phone, err error) {
	reg, err := readRegistry(s.data, nil)
	if err != nil || len(reg.Phones) == 0 {
		return nil, err
	}
	owner, err := datafolder.FolderID(s.data)
	if err != nil {
		return nil, err
	}

	st := s.status()
	e, settingsErr := readEndpoint(s.data)
	for _, p := range reg.Phones {
		row := computer.Phone{
			LastRequest: st.LastRequests[p.ID], CodeUnused: p.Code != "",
			Name: p.Name, ReadOnly: p.ReadOnly, HTTP: p.HTTP,
		}
		for _, network := range p.Networks {
			row.Networks = append(row.Networks, network.Masked().String())
		}

		for _, f := range reg.foldersOf(p) {
			if dir := f.dir(s.data); dir != "" {
				row.Dirs = append(row.Dirs, dir)
			}
		}

		var problem Problem
		switch {
		case p.Owner != owner:
			problem = Problem{Kind: computer.PhoneCopied, Text: copiedProblem}
		case settingsErr != nil:
			problem = Problem{Kind: computer.PhoneUnserved, Text: unservedProblem(settingsErr)}
		default:
			row.URL = e.url(p, st)
			problem = s.problemOf(p, reg, e, st)
		}
		row.Problem = problem.Text
		row.ProblemKind = problem.Kind

		if st.Refused.isRecent() && !row.LastRequest.After(st.Refused.Time) {
			row.Note = st.Refused.describe()
		}
		list = append(list, row)
	}

	slices.SortFunc(list, func(a, b computer.Phone) int {
		return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	return list, nil
}

// Phone returns the phone with a name.
func (s *Store) Phone(name string) (computer.Phone, error) {
	list, err := s.Phones()
	if i := slices.IndexFunc(list, func(p computer.Phone) bool { return strings.EqualFold(p.Name, cleanName(name)) }); i >= 0 {
		return list[i], nil
	}
	return computer.Phone{}, cmp.Or(err, unknownPhone(name))
}

// currentMinute returns the time for the status file, in whole minutes to spare the disk.
func currentMinute() time.Time { return time.Now().UTC().Truncate(time.Minute) }
