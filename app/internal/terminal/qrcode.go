package terminal

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"github.com/skip2/go-qrcode"
	"golang.org/x/term"
)

// PrintQRCode prints text as a QR code if out is a terminal.
func PrintQRCode(out io.Writer, text string) error {
	if f, ok := out.(*os.File); !ok || !term.IsTerminal(int(f.Fd())) {
		return nil
	}
	return writeQRCode(out, text)
}

// writeQRCode sets the colors, because not every scanner reads an inverted code.
func writeQRCode(out io.Writer, text string) error {
	code, err := qrcode.New(text, qrcode.Low)
	if err != nil {
		return err
	}

	line := "\x1b[97;40m%s\x1b[0m\n" // white on black
	if runtime.GOOS == "windows" {
		line = "%s\n" // the console shows escape sequences as text, and is dark
	}
	for row := range strings.Lines(code.ToSmallString(false)) {
		if _, err := fmt.Fprintf(out, line, strings.TrimSuffix(row, "\n")); err != nil {
			return err
		}
	}
	return nil
}
