package maintenance

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"

	"hearth/internal/base/durable"
	"hearth/internal/base/input"
	"hearth/relay/automation/actions"
	"hearth/relay/datafolder"
	"hearth/relay/store/archive"
)

// MaxFileSize limits each file that is backed up with the database, in bytes. The
// files are typically a few hundred bytes.
const MaxFileSize = 64 << 10

// BackupFiles returns a function that reads the files to back up with the database. The identity
// key, the CA and the secrets in the settings are included only in encrypted backups.
//
// BackupFiles reads the identity key at once. Its file can be damaged while the relay runs, and a
// restore refuses a backup whose key does not match the relay ID.
func BackupFiles(dir string) func(encrypted bool) ([]archive.File, error) {
	key, keyErr := readLimited(filepath.Join(dir, datafolder.IdentityFile))
	read := func(name string) ([]byte, error) {
		if name == datafolder.IdentityFile && keyErr == nil {
			return key, nil
		}
		return readLimited(filepath.Join(dir, name))
	}
	return func(encrypted bool) ([]archive.File, error) { return backupFiles(read, encrypted) }
}

func backupFiles(read func(name string) ([]byte, error), encrypted bool) (list []archive.File, err error) {
	names := []string{datafolder.SettingsFile}
	if encrypted {
		names = append(names, datafolder.IdentityFile, datafolder.CAFile)
	}
	for _, name := range names {
		data, err := read(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if name == datafolder.SettingsFile && !encrypted {
			if data = withoutSecrets(data); data == nil {
				continue
			}
		}
		list = append(list, archive.File{Name: name, Data: data})
	}
	return list, nil
}

// ReadSettings returns the content of the settings file in dir, or nil if there is none.
func ReadSettings(dir string) ([]byte, error) {
	data, err := readLimited(filepath.Join(dir, datafolder.SettingsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return data, err
}

// withoutSecrets removes the automation secrets from settings. It returns nil for
// malformed settings, which could hold secrets anywhere.
func withoutSecrets(settings []byte) []byte {
	text := input.Decode(settings)
	var all map[string]json.RawMessage
	if !jsontext.Value(text).IsValid() || json.Unmarshal(text, &all) != nil {
		return nil
	}
	found := false
	for name, value := range all {
		if !strings.EqualFold(name, "automations") {
			continue
		}
		var automations map[string]json.RawMessage
		if json.Unmarshal(value, &automations) != nil {
			return nil
		}
		for key, value := range automations {
			switch {
			case strings.EqualFold(key, "secrets"):
				delete(automations, key)
				found = true
			case strings.EqualFold(key, "channels"):
				automations[key], found = publicChannels(value), true
			}
		}
		all[name], _ = json.Marshal(automations) // cannot fail: the values were just parsed
	}
	if !found {
		return settings
	}
	rest, _ := json.MarshalIndent(all, "", "  ")
	return rest
}

// publicChannels removes the topics and tokens from channels. It drops an invalid channel,
// whose URL could hold them.
func publicChannels(text json.RawMessage) json.RawMessage {
	var channels map[string]actions.Channel
	_ = json.Unmarshal(text, &channels) // values of the wrong type are dropped
	public := make(map[string]actions.Channel)
	for name, c := range channels {
		if c.Topic, c.Token = "", ""; c.Check() == nil {
			public[name] = c
		}
	}
	text, _ = json.Marshal(public) // cannot fail for these types
	return text
}

func readLimited(path string) ([]byte, error) {
	f, err := durable.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, MaxFileSize+1))
	if err == nil && len(data) > MaxFileSize {
		err = fmt.Errorf("%s is larger than %d bytes", path, MaxFileSize)
	}
	return data, err
}
