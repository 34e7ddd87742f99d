package consolehttp

import (
	"log/slog"
	"time"

	"hearth/relay/console"
)

// Values is the JSON form of [console.Values].
type Values struct {
	Name       Value[string]        `json:"name"`
	Port       Value[int]           `json:"port"`
	Open       Value[bool]          `json:"open"`
	Share      Value[bool]          `json:"share,omitzero"`
	Folder     Value[string]        `json:"folder"`
	Interfaces Value[[]string]      `json:"interfaces"`
	Advertise  Value[[]string]      `json:"advertise"`
	Login      Value[bool]          `json:"login"`
	Tray       Value[bool]          `json:"tray"`
	Theme      Value[console.Theme] `json:"theme"`
	LogLevel   Value[slog.Level]    `json:"log_level"`

	RequireKeys bool `json:"require_keys,omitzero"`

	ExtraAddresses Value[string] `json:"extra_addresses,omitzero"`

	MutedEvents Value[[]console.SystemEventKind] `json:"untold"`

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

// Value is the JSON form of [console.Value].
type Value[T any] struct {
	Value  T              `json:"value"`
	Origin console.Origin `json:"origin"`
}

// ValuesOf converts v to its JSON form.
func ValuesOf(v console.Values) Values {
	v.Interfaces.Value, v.Advertise.Value, v.MutedEvents.Value = nonNil(v.Interfaces.Value), nonNil(v.Advertise.Value), nonNil(v.MutedEvents.Value)
	return Values{
		Name: Value[string](v.Name), Port: Value[int](v.Port), Open: Value[bool](v.Open), Folder: Value[string](v.Folder),
		Interfaces: Value[[]string](v.Interfaces), Advertise: Value[[]string](v.Advertise),
		Login: Value[bool](v.Login), Tray: Value[bool](v.Tray), Theme: Value[console.Theme](v.Theme),
		Share: Value[bool](v.Share), RequireKeys: v.RequireKeys, ExtraAddresses: Value[string](v.ExtraAddresses),
		LogLevel:     Value[slog.Level](v.LogLevel),
		MutedEvents:  Value[[]console.SystemEventKind](v.MutedEvents),
		BackupFolder: Value[string](v.BackupFolder), BackupEvery: Value[time.Duration](v.BackupEvery),
		BackupKeep: Value[int](v.BackupKeep), BackupRecipient: Value[string](v.BackupRecipient), BackupIncremental: Value[bool](v.BackupIncremental),
		BackupAt: Value[string](v.BackupAt), BackupKeepWeekly: Value[int](v.BackupKeepWeekly), BackupKeepMonthly: Value[int](v.BackupKeepMonthly),
		RunsKeepDays: Value[int](v.RunsKeepDays), RunsKeep: Value[int](v.RunsKeep),
	}
}

// Console converts v to the console type.
func (v Values) Console() console.Values {
	return console.Values{
		Name: console.Value[string](v.Name), Port: console.Value[int](v.Port), Open: console.Value[bool](v.Open),
		Share: console.Value[bool](v.Share), RequireKeys: v.RequireKeys, ExtraAddresses: console.Value[string](v.ExtraAddresses),
		Folder:      console.Value[string](v.Folder),
		MutedEvents: console.Value[[]console.SystemEventKind](v.MutedEvents),
		Interfaces:  console.Value[[]string](v.Interfaces), Advertise: console.Value[[]string](v.Advertise),
		Desktop: console.Desktop{
			Login: console.Value[bool](v.Login), Tray: console.Value[bool](v.Tray), Theme: console.Value[console.Theme](v.Theme),
			LogLevel: console.Value[slog.Level](v.LogLevel),
		},
		RunValues: console.RunValues{RunsKeepDays: console.Value[int](v.RunsKeepDays), RunsKeep: console.Value[int](v.RunsKeep)},
		BackupValues: console.BackupValues{
			BackupFolder: console.Value[string](v.BackupFolder), BackupEvery: console.Value[time.Duration](v.BackupEvery),
			BackupKeep: console.Value[int](v.BackupKeep), BackupRecipient: console.Value[string](v.BackupRecipient),
			BackupIncremental: console.Value[bool](v.BackupIncremental), BackupAt: console.Value[string](v.BackupAt),
			BackupKeepWeekly: console.Value[int](v.BackupKeepWeekly), BackupKeepMonthly: console.Value[int](v.BackupKeepMonthly),
		},
	}
}

// Change is the JSON form of [console.Change]. Omitted settings are unchanged.
type Change struct {
	Name       *string        `json:"name,omitempty"`
	Port       *int           `json:"port,omitempty"`
	Open       *bool          `json:"open,omitempty"`
	Share      *bool          `json:"share,omitempty"`
	Interfaces *[]string      `json:"interfaces,omitempty"`
	Advertise  *[]string      `json:"advertise,omitempty"`
	Login      *bool          `json:"login,omitempty"`
	Tray       *bool          `json:"tray,omitempty"`
	Theme      *console.Theme `json:"theme,omitempty"`
	LogLevel   *slog.Level    `json:"log_level,omitempty"`

	MutedEvents *[]console.SystemEventKind `json:"untold,omitempty"`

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
func ChangeOf(c console.Change) Change {
	return Change{
		c.Name, c.Port, c.Open, c.Share, c.Interfaces, c.Advertise, c.Login, c.Tray, c.Theme, c.LogLevel, c.MutedEvents,
		c.BackupFolder, c.BackupEvery, c.BackupKeep, c.BackupRecipient, c.RunsKeepDays, c.RunsKeep, c.RequireKeys, c.BackupIncremental,
		c.ExtraAddresses, c.BackupAt, c.BackupKeepWeekly, c.BackupKeepMonthly,
	}
}

// Console converts c to the console type.
func (c Change) Console() console.Change {
	return console.Change{
		Name: c.Name, Port: c.Port, Open: c.Open, Share: c.Share, Interfaces: c.Interfaces, Advertise: c.Advertise, MutedEvents: c.MutedEvents,
		RequireKeys: c.RequireKeys, ExtraAddresses: c.ExtraAddresses,
		DesktopChange: console.DesktopChange{Login: c.Login, Tray: c.Tray, Theme: c.Theme, LogLevel: c.LogLevel},
		RunChange:     console.RunChange{RunsKeepDays: c.RunsKeepDays, RunsKeep: c.RunsKeep},
		BackupChange: console.BackupChange{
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

// LogLine is the JSON form of [console.LogLine].
type LogLine struct {
	Number uint64     `json:"number"`
	Time   time.Time  `json:"time"`
	Level  slog.Level `json:"level"`
	Text   string     `json:"text"`
}

// LogLineOf converts l to its JSON form.
func LogLineOf(l console.LogLine) LogLine { return LogLine(l) }

// Console converts l to the console type.
func (l LogLine) Console() console.LogLine { return console.LogLine(l) }
