package localuser

import "golang.org/x/sys/windows"

// superuserID is the account SYSTEM, which can read the data folder anyway.
const superuserID = "S-1-5-18"

// processID returns the ID of this process's account.
func processID() (string, error) { return accountOf(windows.CurrentProcess()) }

// accountOf returns the ID of a process's account.
func accountOf(process windows.Handle) (string, error) {
	var token windows.Token
	if err := windows.OpenProcessToken(process, windows.TOKEN_QUERY, &token); err != nil {
		return "", err
	}
	defer token.Close()

	account, err := token.GetTokenUser()
	if err != nil {
		return "", err
	}
	return account.User.Sid.String(), nil
}
