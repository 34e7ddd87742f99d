package maintenance

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"hearth/internal/base/input"
	"hearth/internal/bucket"
	"hearth/relay/automation"
	"hearth/relay/datafolder"
	"hearth/relay/store/archive"
)

// mergedObjects lists the objects in the settings whose members are merged one by one. Any
// other value is taken whole or not at all, so that a channel's token stays with its server.
var mergedObjects = []string{
	"quotas.", "automations.", secretsPath, "automations.channels.", "automations.programs.", "automations.certificates.",
}

const secretsPath = "automations.secrets." //nolint:gosec // a path, not a secret

// Settings that are valid only together.
var (
	tlsFiles       = []string{"tls_cert", "tls_key"}
	offsiteAddress = []string{"offsite_bucket", "offsite_endpoint", "offsite_region"}
	offsiteKey     = []string{secretsPath + bucket.BackupsKey.KeyID, secretsPath + bucket.BackupsKey.Secret}
)

// planSettings decides which settings file the restore writes, and lists the backup's settings
// that it omits. An existing file keeps its values. It gains the others only on a new relay,
// because elsewhere the owner may have removed them.
func (r *RestoreJob) planSettings(current *currentData) {
	i := slices.IndexFunc(r.Contents.Files, func(f archive.File) bool { return f.Name == datafolder.SettingsFile })
	if i < 0 {
		return
	}

	saved := r.Contents.Files[i].Data
	if _, err := input.Text(saved); err != nil { // parsing would drop or alter settings
		r.settings = saved
		r.UnreadSettings = datafolder.SettingsFile
		if r.hasSettings() && !r.isNewRelay(current) {
			r.UnreadSettings = datafolder.BackupSettingsFile
		}
		return
	}

	existing, _ := ReadSettings(r.dir) // an unreadable file stays as it is
	switch {
	case !r.hasSettings():
		r.settings = withoutMissingCertificate(saved)
	case r.isNewRelay(current):
		r.settings = mergeSettings(existing, withoutMissingCertificate(saved))
	}

	if r.settings != nil {
		existing = r.settings
	}
	r.OmittedSettings = omittedSettings("", decodeSettings(existing), decodeSettings(saved))
}

func (r *RestoreJob) hasSettings() bool { return r.hasFile(datafolder.SettingsFile) }

func (r *RestoreJob) hasFile(name string) bool {
	_, err := os.Lstat(filepath.Join(r.dir, name))
	return !errors.Is(err, fs.ErrNotExist)
}

// isNewRelay reports whether the data folder has never held data. It may have a database,
// because the window starts the relay before it offers a restore.
func (r *RestoreJob) isNewRelay(current *currentData) bool {
	for ref := range current.streams {
		if ref.Name != automation.RelayStream {
			return false
		}
	}

	lost := r.hasFile(datafolder.LossFile) || current.reader == nil && r.hasFile(datafolder.IdentityFile)
	return !lost && r.Unreadable == nil && len(r.erased) == 0
}

// decodeSettings returns the members of a settings file, or nil if it is invalid.
func decodeSettings(file []byte) (members map[string]any) {
	text, err := input.Text(file)
	if err != nil {
		return nil
	}

	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if !json.Valid(text) || d.Decode(&members) != nil {
		return nil
	}
	return members
}

// mergeSettings returns the file existing with the settings that only saved has. It returns nil
// if there are none, a file is invalid, or the result would be too large.
func mergeSettings(existing, saved []byte) []byte {
	own := decodeSettings(existing)
	if own == nil {
		return nil
	}

	isOwn := func(path string) bool { return isSet(lookup(own, path)) }
	withheld := func(path string) bool {
		switch {
		case slices.Contains(tlsFiles, path):
			return slices.ContainsFunc(tlsFiles, isOwn)
		case slices.Contains(offsiteAddress, path):
			return slices.ContainsFunc(offsiteAddress, isOwn)
		case slices.Contains(offsiteKey, path): // never send a key to another server
			return slices.ContainsFunc(slices.Concat(offsiteKey, offsiteAddress), isOwn)
		}
		// Without blob_store, a restore reads all content from the backup, which a test relies on.
		return strings.HasPrefix(strings.TrimPrefix(path, secretsPath), "blob_store")
	}

	merged := mergeMembers("", own, decodeSettings(saved), withheld)
	if reflect.DeepEqual(merged, own) {
		return nil
	}
	return encodeSettings(merged)
}

// withoutMissingCertificate returns the file saved, without the owner's certificate if this computer
// lacks one of its files. No backup holds them, and the relay would not start.
func withoutMissingCertificate(saved []byte) []byte {
	members := decodeSettings(saved)
	isMissing := func(key string) bool {
		text, _ := members[key].(string)
		path, _ := input.Path(text) // it is empty if invalid
		_, err := os.Stat(path)
		return text != "" && errors.Is(err, fs.ErrNotExist)
	}
	if !slices.ContainsFunc(tlsFiles, isMissing) {
		return saved
	}

	maps.DeleteFunc(members, func(key string, _ any) bool { return slices.Contains(tlsFiles, key) })
	return encodeSettings(members)
}

// encodeSettings returns a settings file, or nil if it would be too large.
func encodeSettings(members map[string]any) []byte {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if e.Encode(members) != nil || text.Len() > MaxFileSize {
		return nil
	}
	return text.Bytes()
}

// mergeMembers returns a copy of the object own with the members that only saved has. The
// object's path is empty or ends with a dot.
func mergeMembers(path string, own, saved map[string]any, withheld func(path string) bool) map[string]any {
	merged := make(map[string]any)
	maps.Copy(merged, own)
	for name, value := range saved {
		inner := path + name + "."
		savedObject, isObject := value.(map[string]any)
		ownObject, _ := own[name].(map[string]any)
		switch {
		case isObject && slices.Contains(mergedObjects, inner):
			if object := mergeMembers(inner, ownObject, savedObject, withheld); len(object) > 0 {
				merged[name] = object
			}
		case !isSet(own[name]) && !withheld(path+name):
			merged[name] = value
		}
	}
	return merged
}

// omittedSettings returns the sorted paths of the members of saved that result lacks.
func omittedSettings(path string, result, saved map[string]any) (paths []string) {
	for _, name := range slices.Sorted(maps.Keys(saved)) {
		inner := path + name + "."
		savedObject, isObject := saved[name].(map[string]any)
		resultObject, _ := result[name].(map[string]any)
		switch {
		case isObject && slices.Contains(mergedObjects, inner):
			paths = append(paths, omittedSettings(inner, resultObject, savedObject)...)
		case isObject: // an unencrypted backup has only a part of each channel
			if len(omittedSettings(inner, resultObject, savedObject)) > 0 {
				paths = append(paths, path+name)
			}
		case isSet(saved[name]) && !reflect.DeepEqual(result[name], saved[name]):
			paths = append(paths, path+name)
		}
	}
	return paths
}

// lookup returns the value at a path whose names have no dots, or nil.
func lookup(value any, path string) any {
	for name := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value
}

// isSet reports whether a value selects something other than the default.
func isSet(value any) bool { return value != nil && value != "" }
