// Package mdns announces the relay and discovers its peers on the local network.
package mdns

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
)

// Node announces the relay on the local network and browses for peers.
type Node struct {
	id         string // relay ID
	folder     string // data folder
	log        *slog.Logger
	Changed    chan struct{} // signaled after any change
	ctx        context.Context
	stop       context.CancelFunc
	forwarders sync.WaitGroup
	names      atomic.Pointer[[]string] // announced host names and addresses

	mu           sync.Mutex
	interfaces   []string // the interfaces setting
	reason       string   // why announcer is nil
	announcer    *discovery.Announcer
	current      Announcement       // what announcer announces
	stopWatching context.CancelFunc // stops forwarding the announcer's changes
	history      addressHistory
	last         announcedFile
	browser      *discovery.Browser // nil until Status is called
	stopBrowsing context.CancelFunc
	browseError  string
}

// NewNode returns an idle Node for the relay with the given ID and data folder. The
// caller must close it.
func NewNode(id, folder string, log *slog.Logger) *Node {
	ctx, stop := context.WithCancel(context.Background())
	n := &Node{
		id: id, folder: folder, log: log, Changed: make(chan struct{}, 1), ctx: ctx, stop: stop,
		reason: "The relay is not listening yet.",
	}
	n.last = readAnnounced(folder, log)
	n.names.Store(&[]string{discovery.HostName(id)})
	return n
}

// Hosts returns the announced host name and the advertised addresses.
func (n *Node) Hosts() []string { return *n.names.Load() }

// Announce starts or updates the announcement.
func (n *Node) Announce(a Announcement) {
	n.names.Store(new(append([]string{discovery.HostName(n.id)}, a.Advertise...)))
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.Equal(a.Interfaces, n.interfaces) {
		n.stopAnnouncing()
		if n.browser != nil {
			n.stopBrowsing()
			n.browser = nil // restarted on demand
		}
		n.interfaces = slices.Clone(a.Interfaces)
	}
	a.instance = n.last.Instance
	a.copies = n.current.copies
	n.current = a
	if n.announcer != nil {
		n.announcer.Update(a.service(n.id))
		return
	}
	n.announcer = discovery.Announce(a.service(n.id), n.options())
	ctx, cancel := context.WithCancel(n.ctx)
	n.stopWatching = cancel
	n.forwardChanges(ctx, n.announcer.Changes(), n.recordAnnouncement)
	claims := n.announcer.Claims()
	n.forwarders.Go(func() {
		watchCopies(ctx, claims, n.isCopy, func(c copies) { n.setCopies(ctx, c) })
	})
}

// recordAnnouncement updates the address history and saves the instance name.
func (n *Node) recordAnnouncement() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.history.record(n.announced().Announced, time.Now())
	name, instance := n.announcedName()
	if instance == "" || instance == n.last.Instance || n.last.Instance == "" && instance == name {
		return // already saved, or no name conflict
	}
	n.last.Instance = instance
	if err := n.last.write(n.folder); err != nil {
		n.log.Warn("the relay's network name may change after a restart", "error", err)
	}
}

// announcedName returns the configured and the instance name of the announcement, or
// empty strings while not announcing. The caller must hold n.mu.
func (n *Node) announcedName() (name, instance string) {
	if n.announcer == nil {
		return "", ""
	}
	for _, a := range n.announcer.Status().Announced {
		return a.Name, a.Instance
	}
	return "", ""
}

// DisplayName returns the instance name announced for name. The two differ only after a
// name conflict.
func (n *Node) DisplayName(name string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if announced, instance := n.announcedName(); announced == name {
		return instance
	}
	return name
}

// options returns the discovery options. The caller must hold n.mu.
func (n *Node) options() discovery.Options {
	o := config.DiscoveryOptions(n.interfaces)
	o.Logger = n.log
	return o
}

// Withdraw stops announcing. Status reports the given reason.
func (n *Node) Withdraw(reason string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.reason = reason
	n.history = addressHistory{} // old addresses no longer matter
	n.stopAnnouncing()
}

// stopAnnouncing sends goodbye packets if the relay is announced. The caller must hold
// n.mu.
func (n *Node) stopAnnouncing() {
	if n.announcer == nil {
		return
	}
	n.stopWatching()
	if err := n.announcer.Close(); err != nil {
		n.log.Warn("cannot withdraw the mDNS announcement", "error", err)
	}
	n.announcer = nil
	n.current = Announcement{}
	wake.Signal(n.Changed)
}

// Status returns the announcement status and the discovered relays. Browsing starts on
// the first call, so a relay sends no queries until they are needed.
func (n *Node) Status() admin.Neighbourhood {
	n.mu.Lock()
	defer n.mu.Unlock()
	status := n.announced()
	n.startBrowsing()
	status.Trouble = n.browseError
	if n.browser != nil {
		status.Found = ToRelays(n.browser.Found(), n.id)
	}
	for i, r := range status.Found {
		status.Found[i].Self = r.Self && !n.current.copies.serves(r)
	}
	return status
}

// Snapshot is the state that the network self-test uses.
type Snapshot struct {
	Status   admin.Neighbourhood // without discovered relays
	OldAddrs []string            // most recent first
	Options  discovery.Options

	PortTaken bool // nothing is announced, because another program has the mDNS port
}

// Snapshot returns the current state without starting to browse.
func (n *Node) Snapshot() Snapshot {
	n.mu.Lock()
	defer n.mu.Unlock()
	portTaken := n.announcer != nil && n.announcer.Status().PortTaken
	return Snapshot{n.announced(), n.history.addresses(), n.options(), portTaken}
}

// announced returns the announcement status. The caller must hold n.mu.
func (n *Node) announced() admin.Neighbourhood {
	result := admin.Neighbourhood{Quiet: n.reason}
	if n.announcer == nil {
		return result
	}
	status := n.announcer.Status()
	result.Quiet = status.Quiet
	for _, a := range status.Announced {
		announcement := admin.Announcement{Interface: a.Interface, Instance: a.Instance}
		for _, addr := range a.Addresses {
			announcement.Addresses = append(announcement.Addresses, addr.String())
		}
		result.Announced = append(result.Announced, announcement)
	}
	for _, u := range status.Unused {
		result.Unused = append(result.Unused, admin.UnusedInterface{Interface: u.Interface, Reason: u.Reason})
	}
	return result
}

// startBrowsing starts the browser unless it is running. The caller must hold n.mu.
func (n *Node) startBrowsing() {
	if n.browser != nil || n.ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithCancel(n.ctx)
	browser, err := discovery.Browse(ctx, ServiceType, n.options())
	if err != nil {
		cancel()
		n.browseError = "Cannot search for other relays: " + err.Error() + "."
		return
	}
	n.browser, n.stopBrowsing, n.browseError = browser, cancel, ""
	n.forwardChanges(ctx, browser.Changes(), func() {})
}

// forwardChanges calls do and signals n.Changed for each signal received, until ctx is
// canceled.
func (n *Node) forwardChanges(ctx context.Context, from <-chan struct{}, do func()) {
	n.forwarders.Go(func() {
		for {
			select {
			case <-from:
				do()
				wake.Signal(n.Changed)
			case <-ctx.Done():
				return
			}
		}
	})
}

// Close withdraws the announcement and stops browsing.
func (n *Node) Close() {
	n.Withdraw("The relay has stopped.")
	n.stop()
	n.forwarders.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.browser != nil {
		n.browser.Close()
	}
}
