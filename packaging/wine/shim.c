// A bcryptprimitives.dll that lets Go programs run under Wine 8. For tests only.
// The Go runtime loads it at startup to get random numbers.

#include <winsock2.h>
#include <windows.h>
#include <bcrypt.h>
#include <dbghelp.h>
#include <string.h>
#include <winternl.h>

#define UDP_NETRESET 0x9800000F
#define DISPOSITION_INFORMATION_EX 64
#define INVALID_INFO_CLASS ((NTSTATUS)0xC0000003)

__declspec(dllexport) BOOL WINAPI ProcessPrng(BYTE *buffer, SIZE_T size) {
	return BCryptGenRandom(NULL, buffer, size, BCRYPT_USE_SYSTEM_PREFERRED_RNG) == 0;
}

// Go cannot open a UDP socket unless this option is accepted.
static int WINAPI socket_ioctl(SOCKET socket, DWORD code, void *in, DWORD in_size, void *out, DWORD out_size,
		DWORD *written, WSAOVERLAPPED *overlapped, LPWSAOVERLAPPED_COMPLETION_ROUTINE done) {
	if (code == UDP_NETRESET) {
		*written = 0;
		return 0;
	}
	return WSAIoctl(socket, code, in, in_size, out, out_size, written, overlapped, done);
}

// Go has a fallback for deleting files, but only for the status that older Windows returns.
static NTSTATUS NTAPI set_file_information(HANDLE file, IO_STATUS_BLOCK *io, void *info, ULONG size, ULONG kind) {
	NTSTATUS status = NtSetInformationFile(file, io, info, size, kind);
	if (kind == DISPOSITION_INFORMATION_EX && !NT_SUCCESS(status)) {
		return INVALID_INFO_CLASS;
	}
	return status;
}

// If a connection is reset before it is accepted, Wine reports an error that ends a Go server.
// Go skips the error that Windows reports.
static BOOL WINAPI socket_result(SOCKET socket, WSAOVERLAPPED *overlapped, DWORD *size, BOOL wait, DWORD *flags) {
	BOOL succeeded = WSAGetOverlappedResult(socket, overlapped, size, wait, flags);
	if (!succeeded && WSAGetLastError() == WSAENOTCONN) {
		WSASetLastError(WSAECONNRESET);
	}
	return succeeded;
}

static void *WINAPI resolve(HMODULE module, const char *symbol) {
	void *address = GetProcAddress(module, symbol);
	if (address == GetProcAddress(GetModuleHandleA("ws2_32"), "WSAIoctl")) {
		return socket_ioctl;
	}
	if (address == GetProcAddress(GetModuleHandleA("ws2_32"), "WSAGetOverlappedResult")) {
		return socket_result;
	}
	if (address == GetProcAddress(GetModuleHandleA("ntdll"), "NtSetInformationFile")) {
		return set_file_information;
	}
	return address;
}

// DllMain substitutes resolve for GetProcAddress in the program's import address table.
BOOL WINAPI DllMain(HINSTANCE dll, DWORD reason, void *reserved) {
	ULONG size = 0, protection;
	void **table = ImageDirectoryEntryToData(GetModuleHandleA(NULL), TRUE, IMAGE_DIRECTORY_ENTRY_IAT, &size);
	if (reason == DLL_PROCESS_ATTACH && VirtualProtect(table, size, PAGE_READWRITE, &protection)) {
		for (size_t i = 0; i < size / sizeof *table; i++) {
			if (table[i] == GetProcAddress) {
				table[i] = resolve;
			}
		}
	}
	return TRUE;
}
