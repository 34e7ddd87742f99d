package faulttest_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// chromium controls a headless browser over two pipes that carry NUL-terminated DevTools
// JSON messages.
type chromium struct {
	commands io.Writer

	mu      sync.Mutex
	last    int                            // ID of the latest command
	waiting map[int]chan<- devtoolsMessage // response channels by command ID
	onEvent func(devtoolsMessage)
	exitErr error // set when the browser has exited
}

// devtoolsMessage is a command response or an event.
type devtoolsMessage struct {
	ID        int             `json:"id"`
	SessionID string          `json:"sessionId"` // identifies the page
	Method    string          `json:"method"`
	Params    json.RawMessage `json:"params"`
	Result    json.RawMessage `json:"result"`
	Error     json.RawMessage `json:"error"`
}

// startChromium starts a browser for the duration of the test. It calls onEvent
// sequentially.
func startChromium(t *testing.T, onEvent func(devtoolsMessage), flags ...string) *chromium {
	t.Helper()
	program := needtest.Program(t, "chromium")
	folder := t.TempDir()
	cmd := exec.CommandContext(t.Context(), program,
		"--headless", "--remote-debugging-pipe",
		"--no-sandbox",            // the sandbox does not work as root
		"--disable-dev-shm-usage", // /dev/shm is small in containers
		"--disable-gpu", "--no-first-run", "--disable-background-networking",
		"--user-data-dir="+folder, "about:blank")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(os.Environ(), "TMPDIR="+folder)
	childIn, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	out, childOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.ExtraFiles = []*os.File{childIn, childOut} // descriptors 3 and 4
	cmd.Cancel = in.Close                          // triggers a clean exit
	cmd.WaitDelay = 10 * time.Second
	var stderr bytes.Buffer
	cmd.Stderr = &stderr // makes Wait outlast all child processes, which use the folder
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	childIn.Close()
	childOut.Close()
	c := &chromium{commands: in, waiting: make(map[int]chan<- devtoolsMessage), onEvent: onEvent}
	var listening sync.WaitGroup
	listening.Go(func() { c.listen(out) })
	t.Cleanup(func() {
		listening.Wait() // the test's context is already cancelled
		out.Close()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("chromium stderr:\n%s", &stderr)
		}
	})
	return c
}

// listen dispatches messages until the browser exits.
func (c *chromium) listen(out io.Reader) {
	lines := bufio.NewReader(out)
	for {
		line, err := lines.ReadBytes(0)
		var msg devtoolsMessage
		if err == nil {
			err = json.Unmarshal(line[:len(line)-1], &msg)
		}
		if err != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.exitErr = fmt.Errorf("chromium exited: %w", err)
			for _, answer := range c.waiting {
				close(answer)
			}
			return
		}
		if msg.Method != "" {
			c.onEvent(msg)
			continue
		}
		c.mu.Lock()
		answer := c.waiting[msg.ID]
		delete(c.waiting, msg.ID)
		c.mu.Unlock()
		answer <- msg
	}
}

// call sends a command and decodes its result. A non-empty session selects a page.
func (c *chromium) call(session, method string, params, result any) error {
	answer := make(chan devtoolsMessage, 1)
	c.mu.Lock()
	if c.exitErr != nil {
		c.mu.Unlock()
		return c.exitErr
	}
	c.last++
	c.waiting[c.last] = answer
	line, err := json.Marshal(struct {
		ID      int    `json:"id"`
		Session string `json:"sessionId,omitempty"`
		Method  string `json:"method"`
		Params  any    `json:"params"`
	}{c.last, session, method, params})
	if err == nil {
		_, err = c.commands.Write(append(line, 0))
	}
	c.mu.Unlock()
	if err != nil {
		return err
	}
	msg, ok := <-answer
	switch {
	case !ok:
		return c.exitErr
	case msg.Error != nil:
		return fmt.Errorf("%s: %s", method, msg.Error)
	}
	return json.Unmarshal(msg.Result, result)
}

// tab is a page that is open in the browser.
type tab struct {
	t       *testing.T
	browser *chromium
	session string
}

// open opens a page with network events enabled.
func (c *chromium) open(t *testing.T, url string) *tab {
	t.Helper()
	type object = map[string]any
	var made struct {
		TargetID string `json:"targetId"`
	}
	var attached struct {
		SessionID string `json:"sessionId"`
	}
	var none object
	err := c.call("", "Target.createTarget", object{"url": "about:blank"}, &made)
	if err == nil {
		err = c.call("", "Target.attachToTarget", object{"targetId": made.TargetID, "flatten": true}, &attached)
	}
	if err == nil {
		err = c.call(attached.SessionID, "Network.enable", object{}, &none)
	}
	if err == nil {
		err = c.call(attached.SessionID, "Page.navigate", object{"url": url}, &none)
	}
	if err != nil {
		t.Fatal(err)
	}
	return &tab{t: t, browser: c, session: attached.SessionID}
}

// evaluate decodes the value of an expression in the page.
func (p *tab) evaluate(expression string, value any) {
	p.t.Helper()
	var evaluated struct {
		Result struct {
			Value json.RawMessage `json:"value"`
		} `json:"result"`
		Exception json.RawMessage `json:"exceptionDetails"`
	}
	err := p.browser.call(p.session, "Runtime.evaluate",
		map[string]any{"expression": expression, "returnByValue": true}, &evaluated)
	if err == nil && evaluated.Exception != nil {
		err = fmt.Errorf("the page threw %s", evaluated.Exception)
	}
	if err == nil {
		err = json.Unmarshal(evaluated.Result.Value, value)
	}
	if err != nil {
		p.t.Fatalf("%s: %v", expression, err)
	}
}
