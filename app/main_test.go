package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/base/testhook"
	"hearth/internal/testutil/fasttest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
)

func init() { fasttest.CopyDatabases() }

// binDir is the temporary directory for the headless binary.
var binDir string

// selfTestEnv makes the test binary call runSelfTestRelay on the given data folder.
const selfTestEnv = "HEARTH_TEST_SELFTEST"

// These variables make the test binary call printHTTPStatus, so that tests can send a
// request from another network namespace.
const (
	urlEnv  = "HEARTH_TEST_URL"
	hostEnv = "HEARTH_TEST_HOST"
	authEnv = "HEARTH_TEST_AUTH"
)

func init() { testhook.NoVerify = "true" }

func TestMain(m *testing.M) {
	if url := os.Getenv(urlEnv); url != "" {
		printHTTPStatus(url)
		return
	}
	if folder := os.Getenv(selfTestEnv); folder != "" {
		runSelfTestRelay(folder)
		return
	}
	// These tests mostly wait for other processes, so run more of them than there are CPUs.
	if err := flag.Set("test.parallel", strconv.Itoa(2*runtime.GOMAXPROCS(0))); err != nil {
		panic(err)
	}
	folder, err := os.MkdirTemp("", "hearth-program-")
	if err != nil {
		panic(err)
	}
	binDir = folder

	// Without the ci tag, Fyne's driver starts a goroutine before TestMain.
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent(), goleak.Cleanup(func(code int) {
		if err := os.RemoveAll(folder); err != nil {
			panic(err)
		}
		os.Exit(code)
	}))
}

// buildBinary builds the headless binary on first use. It passes -trimpath and inherits
// the cgo setting, so that it shares the build cache with the tests.
var buildBinary = sync.OnceValues(func() ([]byte, error) {
	var overlay string
	if needtest.Sampled() {
		overlay = "app/testdata/cheapkeys/overlay.json"
	}

	return exec.Command("go", "build", "-C", "..", "-trimpath", "-tags", "headless", "-buildvcs=false", "-overlay", overlay,
		"-ldflags", "-s -X hearth/internal/base/testhook.NoVerify=true -X hearth/internal/base/version.Current=v1.2.3 -X main.commit=0123abc -X main.date=2026-01-02T03:04:05Z"+
			" -X hearth/internal/base/testhook.DiskMarker="+testhook.DiskMarker+
			" -X hearth/internal/base/testhook.LateBackups=true -X hearth/app/internal/config.serviceFolder=system-service",
		"-o", filepath.Join(binDir, binName), "./app").CombinedOutput()
})

// headlessBinary returns the path of the headless binary, building it if necessary.
func headlessBinary(t *testing.T) string {
	t.Helper()
	if out, err := buildBinary(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	return filepath.Join(binDir, binName)
}

// printHTTPStatus sends a GET request and prints the status code.
func printHTTPStatus(url string) {
	request, err := http.NewRequest(http.MethodGet, url, http.NoBody)
	if err != nil {
		panic(err)
	}
	request.Host = os.Getenv(hostEnv)
	if auth := os.Getenv(authEnv); auth != "" {
		request.Header.Set("Authorization", auth)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		panic(err)
	}
	defer response.Body.Close()
	fmt.Println(response.StatusCode)
}

var binName = map[bool]string{true: "hearth.exe", false: "hearth"}[runtime.GOOS == "windows"]

// runSelfTestRelay runs a relay and prints a self-test result as JSON for each input
// line. The line "close" first closes the relay to the network.
func runSelfTestRelay(folder string) {
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	s, err := config.Load(config.ForFolder(folder))
	check(err)
	srv, err := server.Start(context.Background(), s, server.Options{Logger: apptest.DiscardLogger()})
	check(err)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if lines.Text() == "close" {
			_, err := srv.Change(context.Background(), admin.Change{Open: new(false)})
			check(err)
		}
		checks, err := srv.SelfTest(context.Background())
		check(err)
		check(json.NewEncoder(os.Stdout).Encode(checks))
	}
	check(srv.Close())
}
