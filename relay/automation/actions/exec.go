package actions

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/lazyregexp"
	"hearth/internal/bucket"
	"hearth/relay/automation/rules"
)

const (
	// maxArgs limits both the arguments and the environment variables of a rule's
	// program.
	maxArgs = 100

	// waitDelay limits the wait for output after a program exits. Its children may keep
	// the pipes open.
	waitDelay = time.Second
)

// execAction runs a program listed in the settings.
type execAction struct {
	program string
	args    []textTemplate
	input   template // nil for the default payload
	env     map[string]textTemplate
}

func parseExec(n node) action {
	n.allowOnly("program", "args", "input", "env")
	program := n.member("program")
	r := execAction{program: program.literal(), env: make(map[string]textTemplate)}
	if s := n.parser.settings; s != nil && s.Programs[r.program].Path == "" && r.program != "" {
		program.fail("unknown_program", "%v", errNotAllowed(r.program))
	}
	for _, arg := range n.member("args").list(maxArgs) {
		r.args = append(r.args, arg.text(false))
	}
	if m := n.member("input"); m.present {
		r.input = m.template(false)
	}
	for _, variable := range n.member("env").members(maxArgs) {
		if err := checkEnvName(variable.name()); err != nil {
			variable.fail("variable", "%v", err)
		}
		r.env[variable.name()] = variable.text(true)
	}
	return r
}

func errNotAllowed(program string) error {
	return fmt.Errorf("program %.100q is not listed in the relay's settings", program)
}

var envName = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)

// blockedEnvPrefixes matches variables that can make the loader, a shell or an
// interpreter run other code.
var blockedEnvPrefixes = []string{
	"LD_", "DYLD_", "GLIBC_", "BASH", "SHELLOPTS", "ENV", "IFS", "PS4", "PATH", "PYTHON", "PERL", "RUBY", "NODE_", "JAVA_", "_JAVA", "JDK_", "LUA_",
}

func checkEnvName(name string) error {
	switch {
	case !envName().MatchString(name):
		return fmt.Errorf("invalid environment variable name %.100q", name)
	case slices.ContainsFunc(blockedEnvPrefixes, func(start string) bool { return strings.HasPrefix(strings.ToUpper(name), start) }):
		return errors.New("this variable is not allowed because it can change which code runs")
	}
	return nil
}

func (r execAction) do(ctx context.Context, a *attempt) ([]byte, error) {
	allowed := a.settings.Programs[r.program]
	if err := allowed.check(); err != nil {
		return nil, permanent("not_allowed", errNotAllowed(r.program))
	}
	command := exec.CommandContext(ctx, allowed.Path, allowed.Args...) //nolint:gosec // The owner configured this program.
	if err := r.prepare(ctx, a, command); err != nil {
		return nil, err
	}
	stdout := headBuffer{limit: maxCapture + a.redactor.longest}
	stderr := tailBuffer{limit: maxExcerpt + a.redactor.longest}
	command.Stdout, command.Stderr, command.WaitDelay = &stdout, &stderr, waitDelay
	err := runProcess(command)
	if ctxErr := ctx.Err(); err != nil && ctxErr != nil {
		f := &Failure{Reason: "ended", Err: fmt.Errorf("the program was stopped: %w", ctxErr)}
		if errors.Is(ctxErr, context.DeadlineExceeded) {
			f.Reason = "timeout"
		}
		return nil, f
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return nil, r.failure(err, stderr.text(a.redactor))
	}
	if stdout.cut {
		return a.capture(a.redactor.redactHead(string(stdout.buf)), true), nil
	}
	return a.capture(a.redactor.redact(string(stdout.buf)), false), nil
}

// inheritedEnv lists the variables that programs inherit from the relay. They hold no
// secrets.
var inheritedEnv = []string{"PATH", "HOME", "USERPROFILE", "TMPDIR", "TEMP", "TMP", "LANG", "TZ"}

// prepare sets the command's directory, arguments, environment and input.
func (r execAction) prepare(ctx context.Context, a *attempt, command *exec.Cmd) (err error) {
	command.Dir = filepath.Dir(command.Path) // independent of the relay's working directory
	command.Env = []string{"HEARTH_RUN=" + a.Run.Ref.Name + "/" + a.Run.ID, "HEARTH_IDEMPOTENCY_KEY=" + a.idempotencyKey()}
	for _, name := range slices.Concat(inheritedEnv, systemEnv) {
		if value, ok := os.LookupEnv(name); ok {
			command.Env = append(command.Env, name+"="+value)
		}
	}
	for _, arg := range r.args {
		text, err := arg.evalString(a.vars)
		if err != nil {
			return err
		}
		command.Args = append(command.Args, text)
	}
	input, err := r.stdin(ctx, a)
	if err != nil {
		return err
	}
	command.Stdin = bytes.NewReader(input)
	vars := a.vars.With("secret", a.secrets())
	for name, value := range r.env {
		text, err := value.evalString(vars)
		if err != nil {
			return err
		}
		command.Env = append(command.Env, name+"="+text)
	}
	if slices.ContainsFunc(slices.Concat(command.Args, command.Env), func(s string) bool { return strings.ContainsRune(s, 0) }) {
		return permanentf(invalidParams, "an argument or environment variable of the program contains NUL")
	}
	return nil
}

func (r execAction) stdin(ctx context.Context, a *attempt) ([]byte, error) {
	if r.input == nil {
		return a.defaultPayload(ctx)
	}
	value, err := r.input.eval(a.vars)
	if err != nil {
		return nil, err
	}
	text, err := formatValue(value)
	return []byte(text), err
}

// failure converts a start or exit error.
func (r execAction) failure(err error, stderr string) error {
	if exitErr, ok := errors.AsType[*exec.ExitError](err); ok {
		text := fmt.Sprintf("program %s failed with %s", r.program, exitErr)
		if stderr != "" {
			text += ": " + stderr
		}
		return &Failure{Reason: "exit", Err: errors.New(text)}
	}
	return &Failure{
		Reason: "not_started", Permanent: errors.Is(err, fs.ErrNotExist) || errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrPermission),
		Err: fmt.Errorf("cannot start program %s: %w", r.program, err),
	}
}

// secrets returns the value of the expression variable "secret".
func (a *attempt) secrets() rules.Object {
	secrets := make(rules.Object, len(a.settings.Secrets))
	for name, secret := range a.settings.Secrets {
		if !bucket.IsKeyName(name) {
			secrets[name] = secret
		}
	}
	return secrets
}

// headBuffer keeps the first limit bytes written to it.
type headBuffer struct {
	limit int
	buf   []byte
	cut   bool
}

func (s *headBuffer) Write(b []byte) (int, error) {
	n := min(len(b), s.limit-len(s.buf))
	s.buf = append(s.buf, b[:n]...)
	s.cut = s.cut || n < len(b)
	return len(b), nil
}

// tailBuffer keeps the last limit bytes written to it.
type tailBuffer struct {
	limit int
	buf   []byte
	cut   bool
}

func (t *tailBuffer) Write(b []byte) (int, error) {
	t.cut = t.cut || len(b) > t.limit
	t.buf = append(t.buf, b[max(0, len(b)-t.limit):]...)
	if more := len(t.buf) - t.limit; more > 0 {
		t.buf, t.cut = append(t.buf[:0], t.buf[more:]...), true
	}
	return len(b), nil
}

// text returns the contents as one line, with secrets redacted.
func (t *tailBuffer) text(s redactor) string {
	if !t.cut {
		return oneLine(s.redact(string(t.buf)), len(t.buf)+len(redacted))
	}
	return "…" + oneLine(s.redactTail(string(t.buf)), len(t.buf))
}
