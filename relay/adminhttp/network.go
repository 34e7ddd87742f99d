package adminhttp

import (
	"time"

	"hearth/relay/admin"
)

// Neighbourhood is the JSON form of [admin.Neighbourhood].
type Neighbourhood struct {
	Announced []Announcement    `json:"announced"`
	Unused    []UnusedInterface `json:"unused"`
	Quiet     string            `json:"quiet,omitempty"`
	Found     []FoundRelay      `json:"found"`
	Trouble   string            `json:"trouble,omitempty"`
}

// NeighbourhoodOf converts n to its JSON form.
func NeighbourhoodOf(n admin.Neighbourhood) Neighbourhood {
	return Neighbourhood{
		Announced: mapSlice(n.Announced, AnnouncementOf), Unused: mapSlice(n.Unused, UnusedInterfaceOf), Quiet: n.Quiet,
		Found: mapSlice(n.Found, FoundRelayOf), Trouble: n.Trouble,
	}
}

// Console converts n to the console type.
func (n Neighbourhood) Console() admin.Neighbourhood {
	return admin.Neighbourhood{
		Announced: mapSliceOrNil(n.Announced, Announcement.Console), Unused: mapSliceOrNil(n.Unused, UnusedInterface.Console), Quiet: n.Quiet,
		Found: mapSliceOrNil(n.Found, FoundRelay.Console), Trouble: n.Trouble,
	}
}

// Announcement is the JSON form of [admin.Announcement].
type Announcement struct {
	Interface string   `json:"interface"`
	Addresses []string `json:"addresses"`
	Instance  string   `json:"instance"`
}

// AnnouncementOf converts a to its JSON form.
func AnnouncementOf(a admin.Announcement) Announcement {
	return Announcement{a.Interface, nonNil(a.Addresses), a.Instance}
}

// Console converts a to the console type.
func (a Announcement) Console() admin.Announcement { return admin.Announcement(a) }

// UnusedInterface is the JSON form of [admin.UnusedInterface].
type UnusedInterface struct {
	Interface string `json:"interface"`
	Reason    string `json:"reason"`
}

// UnusedInterfaceOf converts u to its JSON form.
func UnusedInterfaceOf(u admin.UnusedInterface) UnusedInterface { return UnusedInterface(u) }

// Console converts u to the console type.
func (u UnusedInterface) Console() admin.UnusedInterface { return admin.UnusedInterface(u) }

// FoundRelay is the JSON form of [admin.FoundRelay].
type FoundRelay struct {
	Name   string        `json:"name"`
	ID     string        `json:"id,omitempty"`
	Host   string        `json:"host"`
	URLs   []string      `json:"urls"`
	Key    admin.KeyNeed `json:"key"`
	Self   bool          `json:"self"`
	SeenAt time.Time     `json:"seen_at"`
	Stale  bool          `json:"stale"`
}

// FoundRelayOf converts f to its JSON form.
func FoundRelayOf(f admin.FoundRelay) FoundRelay {
	f.URLs = nonNil(f.URLs)
	return FoundRelay(f)
}

// Console converts f to the console type.
func (f FoundRelay) Console() admin.FoundRelay { return admin.FoundRelay(f) }

// Check is the JSON form of [admin.Check].
type Check struct {
	Title   string        `json:"title"`
	Outcome admin.Outcome `json:"outcome"`
	Detail  string        `json:"detail"`
	Advice  string        `json:"todo,omitempty"`
	Command string        `json:"command,omitempty"`
}

// CheckOf converts c to its JSON form.
func CheckOf(c admin.Check) Check { return Check(c) }

// Console converts c to the console type.
func (c Check) Console() admin.Check { return admin.Check(c) }
