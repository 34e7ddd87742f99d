package accesstest

import (
	"bufio"
	"os/exec"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
)

func TestPythonExamplesSendKey(t *testing.T) {
	t.Parallel()
	python := needtest.Python(t)
	f := start(t, t.TempDir(), relay.Options{RequireKeys: true})
	key := f.addKey(admin.KeyRequest{Name: "script"}).Secret
	example := func(name, url, key string) *exec.Cmd {
		cmd := exec.CommandContext(f.ctx, python, "../../../docs/examples/"+name, url, "house")
		cmd.Env = append(cmd.Environ(), "HEARTH_KEY="+key)
		cmd.Stdin = strings.NewReader(`{"type": "chore"}`)
		return cmd
	}

	for _, name := range []string{"publish.py", "worker.py"} {
		for _, test := range []struct{ url, key, want string }{
			{f.URL, "", "requires a key"},
			{f.URL, key[:20], "not an access key"},
			{strings.Replace(f.URL, "127.0.0.1", "127.0.0.2", 1), key, "needs https://"},
		} {
			out, err := example(name, test.url, test.key).CombinedOutput()
			if err == nil || !strings.Contains(string(out), test.want) {
				t.Errorf("%s: got %v: %s; want %q", name, err, out, test.want)
			}
		}
	}

	const rule = `{"name":"chores","when":{"filter":{"kind":"on","types":["chore"]}},"then":{"action":"worker"}}`
	install := `{"type":"command","command_id":"c","command":{"type":"install_rule","rule":` + rule + `}}`
	f.want(f.do(f.OwnerToken(), "POST "+house+"/commands", install), 200, "")
	f.check(example("publish.py", f.URL, key).Run())

	worker := example("worker.py", f.URL, key)
	out, err := worker.StdoutPipe()
	f.check(err)
	f.check(worker.Start())
	line, err := bufio.NewReader(out).ReadString('\n')
	_ = worker.Process.Kill()
	_ = worker.Wait()
	if !strings.HasPrefix(line, "runs/") {
		t.Errorf("the worker printed %q, %v", line, err)
	}
}
