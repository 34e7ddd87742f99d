// A stand-in for PowerShell, which Wine lacks. It records how a notification reaches it.

#include <stdio.h>
#include <stdlib.h>
#include <windows.h>

int main(void) {
	FILE *record = fopen("C:\\powershell.txt", "ab");
	fprintf(record, "code: %s\ndata: %s\n", GetCommandLineA(), getenv("HEARTH_TOAST"));
	return fclose(record);
}
