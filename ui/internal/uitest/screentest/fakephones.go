package screentest

import (
	"slices"
	"time"

	"hearth/relay/admin/computer"
)

// FakePhones adds [computer.Phones] to [FakeFolders], in memory.
type FakePhones struct {
	FakeFolders
	Added []computer.Phone
	Code  computer.PhoneCode
}

// ServePhones gives the harness folders that serve phones. Call it before creating a screen.
func (h *Harness) ServePhones(dirs ...string) *FakePhones {
	f := &FakePhones{Code: computer.PhoneCode{URL: "https://192.0.2.20:2452/.hearth/pair#code", Expires: h.Now.Add(10 * time.Minute)}}
	for _, dir := range dirs {
		f.Folders = append(f.Folders, computer.Folder{Dir: dir})
	}

	h.Env.Folders = f
	h.Env.Phones = f
	return f
}

// Phones returns Added.
func (f *FakePhones) Phones() ([]computer.Phone, error) { return slices.Clone(f.Added), nil }

// AddPhone adds or replaces a phone unless Err is set, and returns Code.
func (f *FakePhones) AddPhone(r computer.PhoneRequest) (computer.PhoneCode, error) {
	if err := f.RevokePhone(r.Name); err != nil {
		return computer.PhoneCode{}, err
	}

	f.Added = append(f.Added, computer.Phone{PhoneRequest: r, URL: "https://192.0.2.20:2452", CodeUnused: true})
	return f.Code, nil
}

// NewPhonePassword records "password NAME".
func (f *FakePhones) NewPhonePassword(name string) (computer.PhoneLogin, error) {
	login := computer.PhoneLogin{URL: "https://192.0.2.20:2452", LocalURL: "https://hearth-0123abcd.local:2452", User: "anna", Password: "secret"}
	return login, f.record("password " + name)
}

// RevokePhone removes a phone unless Err is set.
func (f *FakePhones) RevokePhone(name string) error {
	if f.Err == nil {
		f.Added = slices.DeleteFunc(f.Added, func(p computer.Phone) bool { return p.Name == name })
	}
	return f.Err
}
