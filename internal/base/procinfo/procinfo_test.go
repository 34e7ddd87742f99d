package procinfo

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"net/netip"
	"os"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// The layouts in this file are written down from xnu's headers. They were not captured on a Mac.
// They repeat each number instead of using the package's constants, so that a wrong constant fails.

// A layout is the bytes of a description in hexadecimal, by their offsets.
type layout map[int]string

// A descriptor is an open file or socket of a process.
type descriptor struct {
	descriptorType uint32
	description    []byte
	err            error // of describing it
}

// record returns a descriptor with the bytes of the layouts, of which the last one wins. All other
// bytes are 0xee, so that reading a wrong offset shows.
func record(descriptorType uint32, size int, layouts []layout) descriptor {
	description := slices.Repeat([]byte{0xee}, size)
	for _, l := range layouts {
		for offset, text := range l {
			field, err := hex.DecodeString(text)
			if err != nil {
				panic(err)
			}
			copy(description[offset:], field)
		}
	}
	return descriptor{descriptorType: descriptorType, description: description}
}

func socket(layouts ...layout) descriptor { return record(2, 792, layouts) }

func file(layouts ...layout) descriptor { return record(1, 176, layouts) }

var (
	client = netip.MustParseAddrPort("127.0.0.2:50000")
	server = netip.MustParseAddrPort("127.0.0.1:2451")

	// established is the socket_fdinfo of a connection from client to server.
	established = layout{
		256: "02000000", // TCP
		264: "09930000", // the foreign port
		268: "c3500000", // the local port
		288: "01",       // IPv4
		296: "0000000000000000000000007f000001",
		312: "0000000000000000000000007f000002",
		344: "04000000", // the state
	}

	// logFile is the vnode_fdinfo of a file that is open for appending.
	logFile = layout{
		0:  "0a000000", // FWRITE and O_APPEND
		24: "11000001", // logDevice
		32: "0807060504030201",
	}
)

const (
	logDevice = 0x01000011
	logInode  = 0x0102030405060708
)

// A process has the ID 100 plus its index in the kernel.
type process struct {
	foreign     bool  // it belongs to another account
	err         error // of listing its descriptors
	descriptors []descriptor
}

// kernel answers proc_info as it does for root, who may ask about every process.
type kernel struct {
	processes []process
	err       error // of every call
	snapshots int   // the lists of processes that it has returned
	asked     []int // the processes whose descriptors it has returned
}

// install lets a kernel with the given processes answer until the test ends.
func install(t *testing.T, processes ...process) *kernel {
	k := &kernel{processes: processes}
	procInfo = k.procInfo
	lastClient.Store(0)
	t.Cleanup(func() { procInfo = systemCall })
	return k
}

func holding(descriptors ...descriptor) process { return process{descriptors: descriptors} }

func (k *kernel) procInfo(call, pid, flavor, arg int, buffer []byte) (int, error) {
	switch {
	case k.err != nil:
		return 0, k.err
	case call == 1 && pid == 4 && flavor == os.Geteuid():
		return k.listProcesses(buffer)
	case call == 2 && flavor == 1:
		return k.listDescriptors(pid, buffer)
	case call == 3:
		return k.describe(pid, flavor, arg, buffer)
	}
	return 0, syscall.EINVAL
}

func (k *kernel) listProcesses(buffer []byte) (int, error) {
	if buffer == nil {
		return (len(k.processes) + 20) * 4, nil
	}
	k.snapshots++

	var pids []byte
	for i, p := range k.processes {
		if !p.foreign {
			pids = binary.LittleEndian.AppendUint32(pids, uint32(100+i))
		}
	}
	return copy(buffer, pids), nil
}

// listDescriptors numbers the descriptors from 3.
func (k *kernel) listDescriptors(pid int, buffer []byte) (int, error) {
	p := k.processes[pid-100]
	if p.err != nil {
		return 0, p.err
	}
	if buffer == nil {
		return (len(p.descriptors) + 20) * 8, nil
	}
	k.asked = append(k.asked, pid)

	var records []byte
	for i, d := range p.descriptors {
		records = binary.LittleEndian.AppendUint32(records, uint32(3+i))
		records = binary.LittleEndian.AppendUint32(records, d.descriptorType)
	}
	return copy(buffer, records), nil
}

func (k *kernel) describe(pid, flavor, number int, buffer []byte) (int, error) {
	d := k.processes[pid-100].descriptors[number-3]
	flavors := map[uint32]int{1: 1, 2: 3}
	switch {
	case d.err != nil:
		return 0, d.err
	case flavor != flavors[d.descriptorType]:
		return 0, syscall.EBADF
	case len(buffer) < len(d.description):
		return 0, syscall.ENOMEM
	}
	return copy(buffer, d.description), nil
}

func wantConnection(t *testing.T, local, remote netip.AddrPort, want bool) {
	t.Helper()
	got, err := HasConnection(local, remote)
	if got != want || err != nil {
		t.Errorf("from %s to %s: got %t, %v", local, remote, got, err)
	}
}

func TestSocketLayout(t *testing.T) {
	for name, test := range map[string]struct {
		change layout
		want   bool
	}{
		"established":             {want: true},
		"half-closed, FIN sent":   {change: layout{344: "06"}, want: true},
		"half-closed, FIN taken":  {change: layout{344: "09"}, want: true},
		"mapped in an IPv6 field": {change: layout{306: "ffff", 322: "ffff"}, want: true},
		"closed":                  {change: layout{344: "00"}},
		"connecting":              {change: layout{344: "02"}},
		"in TIME_WAIT":            {change: layout{344: "0a"}},
		"UDP":                     {change: layout{256: "01"}},
		"IPv6":                    {change: layout{288: "02"}},
		"another foreign port":    {change: layout{264: "0994"}},
		"another local port":      {change: layout{268: "c351"}},
		"another foreign address": {change: layout{311: "02"}},
		"another local address":   {change: layout{327: "01"}},
	} {
		t.Run(name, func(t *testing.T) {
			install(t, holding(socket(established, test.change)))
			wantConnection(t, client, server, test.want)
		})
	}
}

func TestIPv6Connection(t *testing.T) {
	const loopback = "00000000000000000000000000000001"
	install(t, holding(socket(established, layout{288: "02", 296: loopback, 312: loopback})))

	wantConnection(t, netip.MustParseAddrPort("[::1]:50000"), netip.MustParseAddrPort("[::1]:2451"), true)
	wantConnection(t, netip.MustParseAddrPort("0.0.0.1:50000"), netip.MustParseAddrPort("0.0.0.1:2451"), false)
}

// The relay holds the other end of every connection, also of another account's.
func TestAcceptedSocketIsNotTheClient(t *testing.T) {
	install(t, holding(socket(established)))
	wantConnection(t, server, client, false)
}

func TestSearchSkipsWhatHasGone(t *testing.T) {
	pipe := descriptor{descriptorType: 6}
	closedSocket := descriptor{descriptorType: 2, err: syscall.EBADF}
	closedFile := descriptor{descriptorType: 1, err: syscall.EBADF}
	install(t,
		process{err: syscall.ESRCH},
		process{err: syscall.EPERM},
		holding(),
		holding(socket(established), file(logFile), pipe, closedSocket, closedFile),
	)

	wantConnection(t, client, server, true)
	if !new(Writers).Has(logDevice, logInode) {
		t.Error("the open file is missing")
	}
}

func TestOtherSizeIsNotRead(t *testing.T) {
	install(t, holding(record(2, 784, []layout{established}), record(2, 800, []layout{established})))
	wantConnection(t, client, server, false)
}

func TestLastClientComesFirst(t *testing.T) {
	k := install(t, holding(), holding(), holding(socket(established)))
	wantConnection(t, client, server, true)

	k.asked = nil
	wantConnection(t, client, server, true)
	if !slices.Equal(k.asked, []int{102}) {
		t.Errorf("the second search has asked %v", k.asked)
	}

	k.processes[2].foreign = true
	wantConnection(t, client, server, false)

	k.processes[0] = holding(socket(established))
	wantConnection(t, client, server, true)
}

func TestFailedCall(t *testing.T) {
	k := install(t, holding(socket(established), file(logFile)))
	k.err = syscall.ENOSYS

	found, err := HasConnection(client, server)
	if found || !errors.Is(err, syscall.ENOSYS) {
		t.Errorf("got %t, %v", found, err)
	}
	if new(Writers).Has(logDevice, logInode) {
		t.Error("a file is open")
	}
}

func TestFileLayout(t *testing.T) {
	for name, test := range map[string]struct {
		change layout
		want   bool
	}{
		"appending":           {want: true},
		"reading and writing": {change: layout{0: "03"}, want: true},
		"reading":             {change: layout{0: "01"}},
		"another device":      {change: layout{27: "02"}},
		"another inode":       {change: layout{39: "02"}},
	} {
		t.Run(name, func(t *testing.T) {
			reader := holding(file(logFile, layout{0: "01"}))
			install(t, reader, holding(file(logFile, test.change)), reader)
			if got := new(Writers).Has(logDevice, logInode); got != test.want {
				t.Errorf("got %t", got)
			}
		})
	}
}

func TestSnapshotExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := install(t, holding())
		var w Writers
		want := func(open bool, snapshots int) {
			t.Helper()
			got := w.Has(logDevice, logInode)
			if got != open || k.snapshots != snapshots {
				t.Errorf("got %t after %d snapshots, want %t after %d", got, k.snapshots, open, snapshots)
			}
		}
		want(false, 1)

		k.processes[0] = holding(file(logFile))
		time.Sleep(900 * time.Millisecond)
		want(false, 1)
		time.Sleep(200 * time.Millisecond)
		want(true, 2)

		k.processes[0] = holding()
		time.Sleep(1100 * time.Millisecond)
		want(false, 3)
	})
}
