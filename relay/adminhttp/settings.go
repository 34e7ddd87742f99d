package adminhttp

import (
	"log/slog"
	"time"

	"hearth/relay/admin"
)

// Values is the JSON form of [admin.Values].
type Values struct {
	Name       Value[string]      `json:"name"`
	Port       Value[int]         `json:"port"`
	Open       Value[bool]        `json:"open"`
	Share      Value[bool]        `json:"share,omitzero"`
	Folder     Value[string]      `json:"folder"`
	Interfaces Value[[]string]    `json:"interfaces"`
	Advertise  Value[[]string]    `json:"advertise"`
	Login      Value[bool]        `json:"login"`
	Tray       Value[bool]        `json:"tray"`
	Theme      Value[admin.Theme] `json:"theme"`
	LogLevel   Value[slog.Level]  `json:"log_level"`

	RequireKeys bool `json:"require_keys,omitzero"`

	ExtraAddresses Value[string] `json:"extra_addresses,omitzero"`

	MutedEvents Value[[]admin.SystemEventKind] `json:"untold"`

	BackupFolder    Value[string]        `json:"backup_folder"`
	BackupEvery     Value[time.Duration] `json:"backup_every_ns"`
	BackupKeep      Value[int]           `json:"backup_keep"`
	BackupRecipient Value[string]        `json:"backup_recipient"`

	BackupIncremental Value[bool] `json:"backup_incremental,omitzero"`

	BackupAt          Value[string] `json:"backup_at,omitzero"`
	BackupKeepWeekly  Value[int]    `json:"backup_keep_weekly,omitzero"`
	BackupKeepMonthly Value[int]    `json:"backup_keep_monthly,omitzero"`

	RunsKeepDays Value[int] `json:"runs_keep_days"`
	RunsKeep     Value[int] `json:"runs_keep"`
}

// Value is the JSON form of [admin.Value].
type Value[T any] struct {
	Value  T            `json:"value"`
	Origin admin.Origin `json:"origin"`
}

// ValuesOf converts v to its JSON form.
func ValuesOf(v admin.Values) Values {
	v.Interfaces.Value, v.Advertise.Value, v.MutedEvents.Value = nonNil(v.Interfaces.Value), nonNil(v.Advertise.Value), nonNil(v.MutedEvents.Value)
	return Values{
		Name: Value[string](v.Name), Port: Value[int](v.Port), Open: Value[bool](v.Open), Folder: Value[string](v.Folder),
		Interfaces: Value[[]string](v.Interfaces), Advertise: Value[[]string](v.Advertise),
		Login: Value[bool](v.Login), Tray: Value[bool](v.Tray), Theme: Value[admin.Theme](v.Theme),
		Share: Value[bool](v.Share), RequireKeys: v.RequireKeys, ExtraAddresses: Value[string](v.ExtraAddresses),
		LogLevel:     Value[slog.Level](v.LogLevel),
		MutedEvents:  Value[[]admin.SystemEventKind](v.MutedEvents),
		BackupFolder: Value[string](v.BackupFolder), BackupEvery: Value[time.Duration](v.BackupEvery),
		BackupKeep: Value[int](v.BackupKeep), BackupRecipient: Value[string](v.BackupRecipient), BackupIncremental: Value[bool](v.BackupIncremental),
		BackupAt: Value[string](v.BackupAt), BackupKeepWeekly: Value[int](v.BackupKeepWeekly), BackupKeepMonthly: Value[int](v.BackupKeepMonthly),
		RunsKeepDays: Value[int](v.RunsKeepDays), RunsKeep: Value[int](v.RunsKeep),
	}
}

// Console converts v to the console type.
func (v Values) Console() admin.Values {
	return admin.Values{
		Name: admin.Value[string](v.Name), Port: admin.Value[int](v.Port), Open: admin.Value[bool](v.Open),
		Share: admin.Value[bool](v.Share), RequireKeys: v.RequireKeys, ExtraAddresses: admin.Value[string](v.ExtraAddresses),
		Folder:      admin.Value[string](v.Folder),
		MutedEvents: admin.Value[[]admin.SystemEventKind](v.MutedEvents),
		Interfaces:  admin.Value[[]string](v.Interfaces), Advertise: admin.Value[[]string](v.Advertise),
		Desktop: admin.Desktop{
			Login: admin.Value[bool](v.Login), Tray: admin.Value[bool](v.Tray), Theme: admin.Value[admin.Theme](v.Theme),
			LogLevel: admin.Value[slog.Level](v.LogLevel),
		},
		RunValues: admin.RunValues{RunsKeepDays: admin.Value[int](v.RunsKeepDays), RunsKeep: admin.Value[int](v.RunsKeep)},
		BackupValues: admin.BackupValues{
			BackupFolder: admin.Value[string](v.BackupFolder), BackupEvery: admin.Value[time.Duration](v.BackupEvery),
			BackupKeep: admin.Value[int](v.BackupKeep), BackupRecipient: admin.Value[string](v.BackupRecipient),
			BackupIncremental: admin.Value[bool](v.BackupIncremental), BackupAt: admin.Value[string](v.BackupAt),
			BackupKeepWeekly: admin.Value[int](v.BackupKeepWeekly), BackupKeepMonthly: admin.Value[int](v.BackupKeepMonthly),
		},
	}
}

// Change is the JSON form of [admin.Change]. Omitted settings are unchanged.
type Change struct {
	Name       *string      `json:"name,omitempty"`
	Port       *int         `json:"port,omitempty"`
	Open       *bool        `json:"open,omitempty"`
	Share      *bool        `json:"share,omitempty"`
	Interfaces *[]string    `json:"interfaces,omitempty"`
	Advertise  *[]string    `json:"advertise,omitempty"`
	Login      *bool        `json:"login,omitempty"`
	Tray       *bool        `json:"tray,omitempty"`
	Theme      *admin.Theme `json:"theme,omitempty"`
	LogLevel   *slog.Level  `json:"log_level,omitempty"`

	MutedEvents *[]admin.SystemEventKind `json:"untold,omitempty"`

	BackupFolder    *string        `json:"backup_folder,omitempty"`
	BackupEvery     *time.Duration `json:"backup_every_ns,omitempty"`
	BackupKeep      *int           `json:"backup_keep,omitempty"`
	BackupRecipient *string        `json:"backup_recipient,omitempty"`

	RunsKeepDays *int `json:"runs_keep_days,omitempty"`
	RunsKeep     *int `json:"runs_keep,omitempty"`

	RequireKeys *bool `json:"require_keys,omitempty"`

	BackupIncremental *bool `json:"backup_incremental,omitempty"`

	ExtraAddresses *string `json:"extra_addresses,omitempty"`

	BackupAt          *string `json:"backup_at,omitempty"`
	BackupKeepWeekly  *int    `json:"backup_keep_weekly,omitempty"`
	BackupKeepMonthly *int    `json:"backup_keep_monthly,omitempty"`
}

// ChangeOf converts c to its JSON form.
func ChangeOf(c admin.Change) Change {
	return Change{
		c.Name, c.Port, c.Open, c.Share, c.Interfaces, c.Advertise, c.Login, c.Tray, c.Theme, c.LogLevel, c.MutedEvents,
		c.BackupFolder, c.BackupEvery, c.BackupKeep, c.BackupRecipient, c.RunsKeepDays, c.RunsKeep, c.RequireKeys, c.BackupIncremental,
		c.ExtraAddresses, c.BackupAt, c.BackupKeepWeekly, c.BackupKeepMonthly,
	}
}

// Console converts c to the console type.
func (c Change) Console() admin.Change {
	return admin.Change{
		Name: c.Name, Port: c.Port, Open: c.Open, Share: c.Share, Interfaces: c.Interfaces, Advertise: c.Advertise, MutedEvents: c.MutedEvents,
		RequireKeys: c.RequireKeys, ExtraAddresses: c.ExtraAddresses,
		DesktopChange: admin.DesktopChange{Login: c.Login, Tray: c.Tray, Theme: c.Theme, LogLevel: c.LogLevel},
		RunChange:     admin.RunChange{RunsKeepDays: c.RunsKeepDays, RunsKeep: c.RunsKeep},
		BackupChange: admin.BackupChange{
			BackupFolder: c.BackupFolder, BackupEvery: c.BackupEvery, BackupKeep: c.BackupKeep, BackupRecipient: c.BackupRecipient,
			BackupIncremental: c.BackupIncremental, BackupAt: c.BackupAt, BackupKeepWeekly: c.BackupKeepWeekly, BackupKeepMonthly: c.BackupKeepMonthly,
		},
	}
}

// Changed is the response to a Change.
type Changed struct {
	Said string `json:"said"` // a confirmation for the user
}

// maxChange limits the body of a change, in bytes. A typical one has a few hundred.
const maxChange = 64 << 10

// LogLine is the JSON form of [admin.LogLine].
type LogLine struct {
	Number uint64     `json:"number"`
	Time   time.Time  `json:"time"`
	Level  slog.Level `json:"level"`
	Text   string     `json:"text"`
}

// LogLineOf converts l to its JSON form.
func LogLineOf(l admin.LogLine) LogLine { return LogLine(l) }

// Console converts l to the console type.
func (l LogLine) Console() admin.LogLine { return admin.LogLine(l) }
