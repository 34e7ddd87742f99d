package admin

// Missing lists the released interfaces that a console does not implement. Hearth's own
// consoles miss none. Another program may pass a partial console to a released entry point,
// which then omits its routes or controls. New operations get no field here.
type Missing struct {
	Network, Settings, ActionSettings bool
	Devices, Sharing, Hooks           bool
	Archives, Publisher               bool
	Automations, ActionTester         bool
}

// Adapt returns c as an Owner. Operations that c lacks go to its [Caller] if it has one, and
// otherwise return [ErrUnsupported]. Call it once, where a released API receives a console.
func Adapt(c Relay) (Owner, Missing) {
	var m Missing
	if o, ok := c.(Owner); ok {
		return o, m
	}

	client := NewClient(unsupported{})
	if caller, ok := c.(Caller); ok {
		client = NewClient(caller)
	}

	a := &adapter{
		Relay:          c,
		Network:        part[Network](c, unsupported{}, &m.Network),
		settings:       part[Settings](c, unsupported{}, &m.Settings),
		Archives:       part[Archives](c, unsupported{}, &m.Archives),
		Automations:    part[Automations](c, unsupported{}, &m.Automations),
		ActionSettings: part[ActionSettings](c, client, &m.ActionSettings),
		ActionTester:   part[ActionTester](c, client, &m.ActionTester),
		Devices:        part[Devices](c, client, &m.Devices),
		Hooks:          part[Hooks](c, client, &m.Hooks),
		BasicInbox:     part[BasicInbox](c, client, new(bool)),
		Publisher:      part[Publisher](c, client, &m.Publisher),
		Sharing:        part[Sharing](c, client, &m.Sharing),
		Scanner:        part[Scanner](c, client, new(bool)),
		Reducer:        part[Reducer](c, client, new(bool)),
		Backlogs:       part[Backlogs](c, client, new(bool)),
		Blobs:          part[Blobs](c, client, new(bool)),
		CAReplacer:     part[CAReplacer](c, client, new(bool)),
		FetchLister:    part[FetchLister](c, client, new(bool)),
		Repairer:       part[Repairer](c, client, new(bool)),
		Protector:      part[Protector](c, client, new(bool)),
		Administrators: part[Administrators](c, client, new(bool)),
		fallback:       fallback{client},
	}
	return a, m
}

// part returns c as a T. If c is no T, it sets missing and returns substitute.
func part[T any](c Relay, substitute T, missing *bool) T {
	if t, ok := c.(T); ok {
		return t
	}
	*missing = true
	return substitute
}

// adapter completes a console. It stops compiling if Owner gets a method that Client lacks.
type adapter struct {
	Relay
	Network
	settings
	Archives
	Automations
	ActionSettings
	ActionTester
	Devices
	Hooks
	BasicInbox
	Publisher
	Sharing
	Scanner
	Reducer
	Backlogs
	Blobs
	CAReplacer
	FetchLister
	Repairer
	Protector
	Administrators
	fallback
}

// settings renames the embedded field, which would otherwise hide the method Settings.
type settings = Settings

// fallback embeds Client one level deeper, so that it supplies only the methods that no
// other field of adapter has.
type fallback struct{ Client }
