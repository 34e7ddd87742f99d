package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"sync"
	"time"
)

const (
	mtu            = 1500
	ethernetHeader = 14                     // bytes; a TUN device omits it, but the rate counts it
	maxQueueDelay  = 200 * time.Millisecond // of the drop-tail queue
	maxInFlight    = 1 << 16                // packets; more than the queue and the delay can hold
)

// connectLongScript moves the TUN device "far" into the namespace "far", and gives both ends the
// names and addresses of [connectScript]. The routes choose CUBIC, which home computers use.
// The devices' own queues are so long that only [longLine.enqueue] drops packets.
const connectLongScript = `
ip netns add far
ip link set far netns far name wan
ip -n far link set lo up
ip link set wan mtu $1 txqueuelen 10000 up
ip address add 10.0.1.2 dev wan
ip route add 10.0.2.2 dev wan congctl cubic
ip -n far link set wan mtu $1 txqueuelen 10000 up
ip -n far address add 10.0.2.2 dev wan
ip -n far route add 10.0.1.2 dev wan congctl cubic`

const disconnectLongScript = `ip netns delete far`

// longLine is a line with delay and packet loss. The benchmark forwards its packets between two
// TUN devices, because not every kernel has netem.
type longLine struct {
	mbits       float64 // in each direction, with all headers
	roundTrip   time.Duration
	lossPercent float64 // in each direction
}

// packet is an IP packet on the line.
type packet struct {
	data    []byte
	arrival time.Time
}

func (l longLine) String() string {
	text := fmt.Sprintf("%g Mbit/s and %d ms", l.mbits, l.roundTrip.Milliseconds())
	if l.lossPercent > 0 {
		text += fmt.Sprintf(" with %g %% loss", l.lossPercent)
	}
	return text
}

// run runs f while the line joins this network namespace to the namespace "far".
func (l longLine) run(ctx context.Context, f func() error) (err error) {
	var forwarders sync.WaitGroup
	defer forwarders.Wait() // they end when the devices close

	near, err := openTUN("wan")
	if err != nil {
		return err
	}
	defer near.Close()

	far, err := openTUN("far")
	if err != nil {
		return err
	}
	defer far.Close()

	if err := shell(ctx, connectLongScript, fmt.Sprint(mtu)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, shell(context.WithoutCancel(ctx), disconnectLongScript)) }()

	for _, ends := range [][2]*os.File{{near, far}, {far, near}} {
		inFlight := make(chan packet, maxInFlight)
		forwarders.Go(func() { l.enqueue(ends[0], inFlight) })
		forwarders.Go(func() { deliver(inFlight, ends[1]) })
	}
	return f()
}

// enqueue reads packets until the device closes, and drops each packet or sets its arrival time.
// Arrival times do not depend on [deliver], so a late timer does not lower the rate.
func (l longLine) enqueue(device io.Reader, inFlight chan<- packet) {
	defer close(inFlight)

	var busyUntil time.Time // when the last packet leaves the queue
	for {
		data := make([]byte, mtu)
		size, err := device.Read(data)
		if err != nil {
			return
		}

		now := time.Now()
		queueDelay := max(busyUntil.Sub(now), 0)
		lost := 100*rand.Float64() < l.lossPercent //nolint:gosec // packet loss needs no cryptographic randomness
		if lost || queueDelay > maxQueueDelay {
			continue
		}

		busyUntil = now.Add(queueDelay + l.transmissionTime(size))
		inFlight <- packet{data: data[:size], arrival: busyUntil.Add(l.roundTrip / 2)}
	}
}

// transmissionTime returns how long an IP packet of size bytes occupies the line.
func (l longLine) transmissionTime(size int) time.Duration {
	bits := float64(8 * (ethernetHeader + size))
	return time.Duration(bits / l.mbits * float64(time.Microsecond))
}

// deliver writes each packet to the device at its arrival time.
func deliver(inFlight <-chan packet, device io.Writer) {
	for p := range inFlight {
		time.Sleep(time.Until(p.arrival))
		_, _ = device.Write(p.data) // a failed write is a lost packet
	}
}
