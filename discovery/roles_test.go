package discovery

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"time"
)

const (
	// roleEnv makes the test binary run a role instead of the tests. optionsEnv passes
	// Options as JSON.
	roleEnv    = "HEARTH_DISCOVERY_ROLE"
	optionsEnv = "HEARTH_DISCOVERY_OPTIONS"
	testType   = "_hearthtest._tcp"
)

// A serviceView is one service as reported by a process.
type serviceView struct {
	Instance  string            `json:"instance"`
	Host      string            `json:"host"`
	Port      int               `json:"port"`
	Addresses []string          `json:"addresses"`
	TXT       map[string]string `json:"txt"`
	Over      []string          `json:"over"`
	Stale     bool              `json:"stale"`
}

func sortedStrings[T fmt.Stringer](all []T) (out []string) {
	for _, a := range all {
		out = append(out, a.String())
	}
	slices.Sort(out)
	return out
}

// runRole runs the role named by roleEnv until stdin is closed. It reads services to
// announce and prints its state, both as JSON lines.
func runRole() int {
	var o Options
	if text := os.Getenv(optionsEnv); text != "" {
		if err := json.Unmarshal([]byte(text), &o); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	o.Logger = slog.New(slog.NewTextHandler(os.Stderr, nil))
	lines := make(chan Service)
	go func() {
		defer close(lines)
		for in := json.NewDecoder(os.Stdin); ; {
			var s Service
			if in.Decode(&s) != nil {
				return
			}
			lines <- s
		}
	}()
	var err error
	switch os.Getenv(roleEnv) {
	case "announce":
		err = runAnnouncer(lines, o)
	case "browse":
		err = runBrowser(lines, o)
	case "lookup":
		runLookups(lines, o)
	case "check":
		err = runMulticastCheck(lines, o)
	case "block-port":
		err = runPortBlocker(lines)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

func printView(known []serviceView) { _ = json.NewEncoder(os.Stdout).Encode(known) }

// runAnnouncer prints announcements and unused interfaces.
func runAnnouncer(lines <-chan Service, o Options) error {
	a := Announce(<-lines, o)
	for {
		var known []serviceView
		for _, n := range a.Status().Announced {
			known = append(known, serviceView{Instance: n.Instance, Host: n.Interface, Addresses: sortedStrings(n.Addresses)})
		}
		for _, u := range a.Status().Unused {
			if u.Interface != "lo" { // present on every host
				known = append(known, serviceView{Host: u.Interface, TXT: map[string]string{"unused": u.Reason}})
			}
		}
		printView(known)
		select {
		case <-a.Changes():
		case s, more := <-lines:
			if !more {
				return a.Close()
			}
			a.Update(s)
		}
	}
}

func runBrowser(lines <-chan Service, o Options) error {
	b, err := Browse(context.Background(), testType, o)
	if err != nil {
		return err
	}
	defer b.Close()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		var known []serviceView
		for _, f := range b.Found() {
			known = append(known, serviceView{
				Instance: f.Instance, Host: f.Host + ".", Port: f.Port, Addresses: sortedStrings(f.Addresses), TXT: f.TXT, Stale: f.Stale,
			})
		}
		printView(known)
		select {
		case <-b.Changes():
		case <-ticker.C:
		case <-lines:
			return nil
		}
	}
}

// runMulticastCheck prints the result of CheckMulticast in a loop.
func runMulticastCheck(lines <-chan Service, o Options) error {
	for {
		checks, err := CheckMulticast(context.Background(), time.Second, o)
		if err != nil {
			return err
		}
		var known []serviceView
		for _, t := range checks {
			s := serviceView{Host: t.Interface, Addresses: sortedStrings(t.Others)}
			if t.Err != nil {
				s.TXT = map[string]string{"error": t.Err.Error()}
			}
			known = append(known, s)
		}
		printView(known)
		select {
		case <-lines:
			return nil
		default:
		}
	}
}

// runPortBlocker binds the mDNS port exclusively.
func runPortBlocker(lines <-chan Service) error {
	for _, network := range []string{"udp4", "udp6"} {
		sock, err := net.ListenPacket(network, fmt.Sprintf(":%d", port))
		if err != nil {
			return err
		}
		defer sock.Close()
	}
	printView(nil)
	<-lines
	return nil
}

// runLookups resolves the name of each service as a host name.
func runLookups(lines <-chan Service, o Options) {
	var r Resolver
	for s := range lines {
		addrs, err := r.Lookup(context.Background(), s.Name, o)
		view := serviceView{Addresses: sortedStrings(addrs)}
		if err != nil {
			view.TXT = map[string]string{"error": err.Error()}
		}
		printView([]serviceView{view})
	}
}
