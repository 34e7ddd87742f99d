package config

import (
	"cmp"
	"log/slog"
	"slices"
	"strings"
	"time"

	"hearth/internal/retention"
	"hearth/relay"
	"hearth/relay/admin"
)

// Part is the part of a running relay that a changed setting affects.
type Part int

// Parts, in the order in which a change is applied.
const (
	PartBackups Part = iota + 1
	PartSystemEvents
	PartRuns
	PartNetwork
	PartDesktop
)

// ChangedParts returns the parts that change affects, in order.
func ChangedParts(change admin.Change) (parts []Part) {
	for _, e := range table(new(File), Overrides{}, new(admin.Values), change) {
		if e.changed {
			parts = append(parts, e.part)
		}
	}
	slices.Sort(parts)
	return slices.Compact(parts)
}

// table has one entry for each setting that the owner can change. [File.fields] lists the
// other keys of the file.
func table(f *File, o Overrides, v *admin.Values, c admin.Change) []entry {
	a := cmp.Or(f.Automations, new(Automations))

	return []entry{
		bind("name", PartNetwork, &f.Name, &v.Name, c.Name,
			setting[string]{fallback: defaultName(), clean: strings.TrimSpace, check: checkName, flag: o.Name, label: "name", loadLabel: "relay name"}),
		bind("port", PartNetwork, &f.Port, &v.Port, c.Port, setting[int]{fallback: DefaultPort, check: checkPort, flag: o.port, label: "port"}),
		bind("open", PartNetwork, &f.Open, &v.Open, c.Open, setting[bool]{flag: o.open, label: "network access"}),
		bind("share", PartNetwork, &f.Share, &v.Share, c.Share, setting[bool]{flag: o.share, label: "sharing"}),
		bind("require_keys", PartNetwork, &f.RequireKeys, new(admin.Value[bool]), c.RequireKeys, setting[bool]{}), // shown without an origin
		bind("interfaces", PartNetwork, &f.Interfaces, &v.Interfaces, c.Interfaces,
			setting[[]string]{clean: cleanList, check: checkInterfaces, flag: o.interfaces, label: "interface list", loadLabel: "interfaces"}),
		bind("advertise_addresses", PartNetwork, &f.Advertise, &v.Advertise, c.Advertise,
			setting[[]string]{clean: cleanList, check: checkAdvertised, flag: o.advertise, label: "advertised address list", loadLabel: "advertised addresses"}),
		bind("extra_addresses", PartNetwork, &f.ExtraAddresses, &v.ExtraAddresses, c.ExtraAddresses,
			setting[string]{clean: strings.TrimSpace, check: checkExtraAddresses, flag: o.extra, label: "extra address list", loadLabel: "extra addresses"}),

		bind("untold", PartSystemEvents, &f.MutedEvents, &v.MutedEvents, c.MutedEvents, setting[[]admin.SystemEventKind]{check: checkMutedEvents}),

		bind("", PartRuns, &a.RunsKeepDays, &v.RunsKeepDays, c.RunsKeepDays, setting[int]{fallback: defaultKeepDays, set: f.automationSetter("runs_keep_days")}),
		bind("", PartRuns, &a.RunsKeep, &v.RunsKeep, c.RunsKeep, setting[int]{fallback: defaultKeepRuns, set: f.automationSetter("runs_keep")}),

		bind("backup_folder", PartBackups, &f.BackupFolder, &v.BackupFolder, c.BackupFolder,
			setting[string]{fallback: relay.BackupFolder(o.Folder.Value), set: f.setBackupFolder}),
		bind("backup_every", PartBackups, &f.BackupEvery, &v.BackupEvery, c.BackupEvery,
			setting[time.Duration]{fallback: defaultEvery(f.BackupAt), check: checkBackupEvery}),
		bind("backup_at", PartBackups, &f.BackupAt, &v.BackupAt, c.BackupAt, setting[string]{clean: cleanAt, check: checkBackupAt}),
		bind("backup_keep", PartBackups, &f.BackupKeep, &v.BackupKeep, c.BackupKeep, setting[int]{fallback: retention.DefaultKeep, check: checkBackupKeep}),
		bind("backup_keep_weekly", PartBackups, &f.BackupKeepWeekly, &v.BackupKeepWeekly, c.BackupKeepWeekly, setting[int]{check: checkKeepWeekly}),
		bind("backup_keep_monthly", PartBackups, &f.BackupKeepMonthly, &v.BackupKeepMonthly, c.BackupKeepMonthly, setting[int]{check: checkKeepMonthly}),
		bind("backup_recipient", PartBackups, &f.BackupRecipient, &v.BackupRecipient, c.BackupRecipient,
			setting[string]{clean: strings.TrimSpace, check: checkBackupRecipient}),
		bind("backup_incremental", PartBackups, &f.BackupIncremental, &v.BackupIncremental, c.BackupIncremental, setting[bool]{}),
		bind("backup_accept_same_disk", PartBackups, &f.BackupAcceptSameDisk, &v.BackupAcceptSameDisk, c.BackupAcceptSameDisk, setting[bool]{}),

		bind("", PartDesktop, new(*bool), new(admin.Value[bool]), c.Login, setting[bool]{}), // stored by the operating system
		bind("tray", PartDesktop, &f.Tray, &v.Tray, c.Tray, setting[bool]{}),
		bind("theme", PartDesktop, &f.Theme, &v.Theme, c.Theme, setting[admin.Theme]{fallback: admin.ThemeSystem, check: checkTheme}),
		bind("log_level", PartDesktop, &f.LogLevel, &v.LogLevel, c.LogLevel, setting[slog.Level]{fallback: slog.LevelInfo, flag: o.level, label: "log level"}),
	}
}

// setting holds the optional properties of a setting.
type setting[T any] struct {
	fallback  T             // the default
	clean     func(T) T     // normalizes a value before check
	check     func(T) error // validates a value
	set       func(T) error // stores a changed value, if assigning it is not enough
	flag      Override[T]   // the value from a flag or the environment
	label     string        // names the setting when a flag prevents a change
	loadLabel string        // if set, Load checks the value instead of ParseFile, since a flag may replace it
}

// entry is a setting of any type, bound to its fields.
type entry struct {
	key, label, loadLabel string
	part                  Part
	field                 any          // points to the field in File
	origin                admin.Origin // of the field in admin.Values
	fixed                 bool         // whether a flag or the environment set that field
	changed               bool         // whether the field in admin.Change is set

	resolve    func()       // sets the field in admin.Values
	checkValue func() error // validates the field in admin.Values
	checkSaved func() error // cleans and validates the field in File
	apply      func() error // validates the change and stores it in File
}

// bind connects a setting to its fields in File, admin.Values and admin.Change. The key
// is empty unless the setting is at the top level of the file.
func bind[T any](key string, part Part, saved **T, value *admin.Value[T], change *T, s setting[T]) entry {
	store := func(x T, set func(T) error) error {
		if s.clean != nil {
			x = s.clean(x)
		}
		if s.check != nil {
			if err := s.check(x); err != nil {
				return err
			}
		}
		if set != nil {
			return set(x)
		}
		*saved = &x
		return nil
	}

	return entry{
		key: key, label: s.label, loadLabel: s.loadLabel, part: part, field: saved, changed: change != nil,
		origin: value.Origin, fixed: value.Fixed(),
		resolve:    func() { *value = resolve(s.flag, *saved, s.fallback) },
		checkValue: func() error { return s.check(value.Value) },
		checkSaved: func() error { return store(**saved, nil) },
		apply:      func() error { return store(*change, s.set) },
	}
}
