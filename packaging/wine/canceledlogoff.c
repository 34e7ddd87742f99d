// Sends all windows the messages of a logoff that another program cancels.
#include <windows.h>

int main(void) {
	SendMessageW(HWND_BROADCAST, WM_QUERYENDSESSION, 0, ENDSESSION_LOGOFF);
	SendMessageW(HWND_BROADCAST, WM_ENDSESSION, FALSE, ENDSESSION_LOGOFF);
	return 0;
}
