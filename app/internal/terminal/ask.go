package terminal

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"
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
