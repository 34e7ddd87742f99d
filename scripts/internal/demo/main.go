// Demo opens Hearth's window on a week of a generated house, with a synced folder, three devices,
// a stuck app and two refusals.
//
// Usage:
//
//	demo HEARTH
//
// The window gets a temporary data folder, a temporary home folder and a free loopback port.
// Demo removes both folders when it ends.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"hearth/relay/relaytest/housetest"
)

const instructions = `
Data folder: %[2]s
Passphrase of the stream %[3]s: %[4]s

An outdated app and a script with a mistyped URL each cause a refusal.
The kitchen tablet is stuck, because its app needs an update.
To read the house in another terminal:

  %[1]s read mqtt --latest-by type --data "%[2]s"
  %[1]s refusals --data "%[2]s"

After Quit, you can open the window again. Ctrl+C ends the demo and removes its data.
`

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: demo HEARTH")
		os.Exit(2)
	}
	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(program string) error {
	if !hasDisplay() {
		return errors.New("cannot open the window, because DISPLAY is not set: run the demo in a terminal on a desktop")
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()

	dir, err := os.MkdirTemp("", "hearth-demo-")
	if err != nil {
		return err
	}

	err = showHouse(ctx, window{program: program, data: filepath.Join(dir, "data"), home: filepath.Join(dir, "home")})
	if ctx.Err() != nil {
		err = nil // Ctrl+C is a normal end
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// showHouse stores the house, and opens the window for as long as the user asks for it.
func showHouse(ctx context.Context, w window) error {
	fmt.Println("Generating a week of a house…")
	house := housetest.House{End: time.Now(), Span: 7 * housetest.Day, Rules: true}
	if err := house.Store(ctx, w.data); err != nil {
		return err
	}
	if err := w.prepare(ctx); err != nil {
		return err
	}
	fmt.Printf(instructions, w.program, w.data, housetest.Notes, housetest.Passphrase)

	// The refusals and devices need the window's relay. It keeps them for the later windows.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		err := w.playApps(ctx)
		if err != nil && ctx.Err() == nil {
			fmt.Fprintln(os.Stderr, "demo: play the apps:", err)
		}
	}()

	for again := true; again; {
		if err := w.run(ctx); err != nil {
			return err
		}
		again = confirm(ctx, "Open the window again on the same data?")
	}
	return nil
}

// confirm asks a question. The answer is no without a terminal, or when ctx is done.
func confirm(ctx context.Context, question string) bool {
	if ctx.Err() != nil || !term.IsTerminal(int(os.Stdin.Fd())) {
		return false
	}
	fmt.Printf("\n%s [y/N] ", question)

	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(os.Stdin).ReadString('\n') // the end of the input means no
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case answer := <-answers:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}
