package phones

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin/computer"
)

const (
	// newCodeAdvice names the ways that keep a phone's rights.
	newCodeAdvice = `get a new code under Devices or with "hearth phones add NAME"`

	stoppedProblem = `Phones are served only while the window or "hearth sync --all" runs.`
	copiedProblem  = "This data folder was copied or moved. First " + newCodeAdvice + ", and then give the phone's apps new passwords."
	networkProblem = "This computer is not on the network on which the phone was added. If this is your network, " + newCodeAdvice + "."

	// refusedAddressLifetime is how long a refused address is shown.
	refusedAddressLifetime = 24 * time.Hour
)

// Problem is a reason why a phone is not served. The zero value means that there is none.
type Problem struct {
	Kind  computer.PhoneProblem
	Phone string // the phone's name; empty if the problem concerns all phones
	Text  string // cause and cure; it may name files
}

// String returns the text, after the phone's name if there is one.
func (p Problem) String() string {
	if p.Phone == "" {
		return p.Text
	}
	return p.Phone + ": " + p.Text
}

func unservedProblem(err error) string { return "Phones cannot connect: " + cause.Text(err) + "." }

// problemOf returns the most basic problem of a phone of this data folder.
func (s *Store) problemOf(p *phone, reg *registry, e endpoint, st status) Problem {
	switch {
	case !st.running:
		return Problem{Kind: computer.PhoneStopped, Text: stoppedProblem}
	case st.Problem != "":
		return Problem{Kind: computer.PhoneUnserved, Text: st.Problem}
	case e.host(p) == "":
		return Problem{computer.PhoneOtherNetwork, p.Name, networkProblem}
	case e.cert != nil && !p.HTTP && time.Now().After(e.cert.Certificate().Leaf.NotAfter):
		return Problem{computer.PhoneCertificateExpired, p.Name, "The certificate " + e.TLSCert + " has expired. Renew it."}
	}

	for _, f := range reg.foldersOf(p) {
		if f.dir(s.data) == "" {
			const text = "The folder %s is no longer synced here. Choose the phone's folders again."
			return Problem{computer.PhoneFolderGone, p.Name, fmt.Sprintf(text, escape.Quote(f.Title))}
		}
	}

	if f := st.Failures[p.ID]; f.Lasting {
		return Problem{f.Kind, p.Name, f.describe(reg.lookup(f.Folder))}
	}
	if e.hasLeft(p) {
		return Problem{computer.PhoneOtherNetwork, p.Name, "The phone can connect only through the VPN. " + networkProblem}
	}
	return Problem{}
}

// report passes the new problems to onProblem. A kind of problem is repeated for a phone only
// after that phone has had no problem.
func (s *Server) report(st status, onProblem func(Problem)) {
	reported := make(map[string][]computer.PhoneProblem)
	once := func(phoneID string, problem Problem) {
		kinds := s.reported[phoneID]
		if !slices.Contains(kinds, problem.Kind) {
			kinds = append(kinds, problem.Kind)
			onProblem(problem)
		}
		reported[phoneID] = kinds
	}

	reg, _ := s.reload() // step reports the error
	for _, p := range reg.Phones {
		if problem := s.problemOf(p, reg, s.endpoint, st); problem.Kind != "" {
			once(p.ID, problem)
		}
	}
	if st.Refused.isRecent() {
		once("", Problem{Kind: computer.PhoneAddressRefused, Text: st.Refused.describe()})
	}
	s.reported = reported
}

// refusedAddress records a connection from a private network that is not served. It may be a
// phone behind the router's VPN, or a stranger.
type refusedAddress struct {
	Addr netip.Addr `json:"address"`
	Time time.Time  `json:"time"`
}

func (r refusedAddress) isRecent() bool { return time.Since(r.Time).Abs() < refusedAddressLifetime }

func (r refusedAddress) describe() string {
	const text = "A connection from %s was refused (%s), because it came from another subnet. If that was your phone, " +
		"use this computer's Wi-Fi, run the VPN on this computer, or let the router masquerade its VPN."
	return fmt.Sprintf(text, r.Addr, terminal.FormatTime(r.Time))
}

// noteRefused records at most one private address per minute, so that a stranger cannot keep the disk busy.
func (s *Server) noteRefused(addr netip.Addr) {
	if !addr.IsPrivate() && !netkit.VPNRange.Contains(addr) {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if now := currentMinute(); !now.Equal(s.refused.Time) {
		s.refused = refusedAddress{Addr: addr, Time: now}
	}
}
