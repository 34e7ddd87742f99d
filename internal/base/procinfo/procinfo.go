// Package procinfo finds the connections and open files of this account's processes on macOS.
//
// It uses the system call proc_info, which lies below Apple's libproc. The numbers and layouts
// are from bsd/sys/proc_info.h of xnu 12377, for 64 bits. The package has not run on a Mac. All of
// it but the call is portable, so that its tests run everywhere. On other systems, the call fails.
package procinfo

import (
	"encoding/binary"
	"fmt"
	"iter"
	"os"
	"slices"
)

// The calls of proc_info, and the values that select what they return.
const (
	callListPIDs  = 1 // PROC_INFO_CALL_LISTPIDS
	callPIDInfo   = 2 // PROC_INFO_CALL_PIDINFO
	callPIDFDInfo = 3 // PROC_INFO_CALL_PIDFDINFO

	byUser          = 4 // PROC_UID_ONLY
	listDescriptors = 1 // PROC_PIDLISTFDS
)

// The sizes of a process ID and of a proc_fdinfo, which is a descriptor and its type.
const (
	pidBytes        = 4
	descriptorBytes = 8
)

// A kind is a type of descriptor, with the way to have it described.
type kind struct {
	descriptorType uint32 // PROX_FDTYPE_*
	flavor         int    // PROC_PIDFD*INFO
	size           int    // of the description, in bytes
}

// procInfo makes the system call, and returns the number of bytes that it has written to buffer.
// Tests replace it.
var procInfo = systemCall

// list returns the result of a call whose size varies. For an empty buffer, the kernel returns a
// size with room to spare.
func list(call, pid, flavor int) ([]byte, error) {
	size, err := procInfo(call, pid, flavor, 0, nil)
	if err != nil {
		return nil, err
	}

	buffer := make([]byte, size)
	n, err := procInfo(call, pid, flavor, 0, buffer)
	if err != nil {
		return nil, err
	}
	return buffer[:n], nil
}

// processes returns the IDs of the processes that have this process's effective user.
func processes() ([]int, error) {
	records, err := list(callListPIDs, byUser, os.Geteuid())
	if err != nil {
		return nil, fmt.Errorf("list the processes: %w", err)
	}

	var pids []int
	for record := range slices.Chunk(records, pidBytes) {
		pids = append(pids, int(binary.LittleEndian.Uint32(record)))
	}
	return pids, nil
}

// describe yields the description of each descriptor of one kind in a process. It starts with the
// highest descriptor, which tends to be the newest. A description is valid until the next one.
//
// Processes end, close descriptors and change their user at any time, so describe skips whatever
// the kernel does not describe.
func describe(pid int, k kind) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		records, err := list(callPIDInfo, pid, listDescriptors)
		if err != nil {
			return
		}

		description := make([]byte, k.size)
		for i := len(records) - descriptorBytes; i >= 0; i -= descriptorBytes {
			descriptor := binary.LittleEndian.Uint32(records[i:])
			descriptorType := binary.LittleEndian.Uint32(records[i+4:])
			if descriptorType != k.descriptorType {
				continue
			}

			n, err := procInfo(callPIDFDInfo, pid, k.flavor, int(descriptor), description)
			if err != nil || n != k.size {
				continue
			}
			if !yield(description) {
				return
			}
		}
	}
}
