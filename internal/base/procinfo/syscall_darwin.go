package procinfo

import (
	"os"
	"syscall"
	"unsafe"
)

// systemCall calls proc_info directly, because libproc needs cgo. Apple does not promise that this
// keeps working. Only Darwin defines SYS_PROC_INFO, so no other system can compile this file.
func systemCall(call, pid, flavor, arg int, buffer []byte) (int, error) {
	data := unsafe.Pointer(unsafe.SliceData(buffer)) //nolint:gosec // the call fills the buffer
	n, _, errno := syscall.Syscall6(syscall.SYS_PROC_INFO,
		uintptr(call), uintptr(pid), uintptr(flavor), uintptr(arg), uintptr(data), uintptr(len(buffer)))
	if errno != 0 {
		return 0, os.NewSyscallError("proc_info", errno)
	}
	return int(int32(n)), nil
}
