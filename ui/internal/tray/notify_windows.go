package tray

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"fyne.io/fyne/v2"
	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"

	"hearth/internal/base/escape"
)

// toastScript reads all text from the environment, so that PowerShell never parses it.
// Fyne's SendNotification is unsafe on Windows, because it writes the text into a script.
const toastScript = `$ErrorActionPreference = 'Stop'; ` +
	`$manager = [Windows.UI.Notifications.ToastNotificationManager, Windows.UI.Notifications, ContentType = WindowsRuntime]; ` +
	`$xml = [Windows.Data.Xml.Dom.XmlDocument, Windows.Data.Xml.Dom, ContentType = WindowsRuntime]::new(); ` +
	`$xml.LoadXml($env:HEARTH_TOAST); ` +
	`$manager::CreateToastNotifier($env:HEARTH_TOAST_SENDER).Show([Windows.UI.Notifications.ToastNotification]::new($xml))`

const (
	toastXML = `<toast><visual><binding template="ToastGeneric"><text>%s</text><text>%s</text></binding></visual></toast>`

	// toastTimeout covers a cold start of PowerShell on a slow disk.
	toastTimeout = 30 * time.Second
)

// Notify shows a desktop notification with untrusted text. It can block. A click on it is not
// reported.
func Notify(a fyne.App, title, body string, _ func()) error {
	// A toast shows a few lines, and its XML may have at most 5 kB.
	title, body = escape.Notification(runtime.GOOS, fmt.Sprintf("%.100s", title), fmt.Sprintf("%.400s", body))
	name := a.Metadata().Name
	return errors.Join(registerSender(name), showToast(name, fmt.Sprintf(toastXML, title, body)))
}

// registerSender lists the program in the notification settings. The uninstaller deletes
// the key.
func registerSender(name string) error {
	key, _, err := registry.CreateKey(registry.CURRENT_USER, `Software\Classes\AppUserModelId\`+name, registry.SET_VALUE)
	if err != nil {
		return err
	}
	defer key.Close()
	return key.SetStringValue("DisplayName", name)
}

func showToast(sender, xml string) error {
	system, err := windows.GetSystemDirectory()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), toastTimeout)
	defer cancel()
	program := filepath.Join(system, `WindowsPowerShell\v1.0\powershell.exe`)
	command := exec.CommandContext(ctx, program, "-NoProfile", "-NonInteractive", "-Command", toastScript)
	command.Env = append(os.Environ(), "HEARTH_TOAST_SENDER="+sender, "HEARTH_TOAST="+xml)
	command.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NO_WINDOW}
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %.500s", err, out)
	}
	return nil
}
