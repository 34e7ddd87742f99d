package terminal

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"hearth/internal/base/cause"
)

// Ask reads a line from the terminal and trims its spaces. The end of the input is an
// empty answer. Ask returns [ErrNoTerminal] if standard input is not a terminal.
func Ask(ctx context.Context, prompt string) (string, error) {
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		return "", ErrNoTerminal
	}
	fmt.Fprint(os.Stderr, prompt)

	answer := make(chan string, 1)
	go func() {
		lines := bufio.NewScanner(os.Stdin)
		lines.Scan()
		answer <- strings.TrimSpace(lines.Text())
	}()
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case line := <-answer:
		return line, nil
	}
}

// Confirm is like [Ask] for a question whose default answer is no. It accepts "y" and "yes" in any case.
func Confirm(ctx context.Context, question string) (bool, error) {
	answer, err := Ask(ctx, question+" [y/N] ")
	return strings.EqualFold(answer, "y") || strings.EqualFold(answer, "yes"), err
}

// ConfirmChange is like [Confirm], but returns an error if the user declines. Without a terminal
// it returns nil, so that scripts keep working.
func ConfirmChange(ctx context.Context, question string) error {
	yes, err := Confirm(ctx, question)
	switch {
	case yes || errors.Is(err, ErrNoTerminal):
		return nil
	case err == nil:
		return errors.New("nothing was changed")
	}
	return err
}

// RequireConsent asks unless confirmed is set. If the user declines or there is no terminal, it
// fails with the message otherwise.
func RequireConsent(ctx context.Context, confirmed bool, question, otherwise string) error {
	if confirmed {
		return nil
	}

	yes, err := Confirm(ctx, question)
	if errors.Is(err, ErrNoTerminal) {
		return cause.WithHint(fmt.Errorf("%s: %w", otherwise, err), "this needs a confirmation: run it in a terminal, or pass --yes")
	}
	if err == nil && !yes {
		return errors.New(otherwise)
	}
	return err
}

// WarnAndConfirm prints a warning, and asks unless confirmed is set or there is no terminal.
func WarnAndConfirm(ctx context.Context, confirmed bool, warning, question string) error {
	PrintWarning(os.Stderr, warning)
	if confirmed {
		return nil
	}
	return ConfirmChange(ctx, question)
}
