package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"
)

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

func TestMain(m *testing.M) {
	if url := os.Getenv(urlEnv); url != "" {
		printHTTPStatus(url)
		return
	}
	if folder := os.Getenv(selfTestEnv); folder != "" {
		runSelfTestRelay(folder)
		return
	}
	folder, err := os.MkdirTemp("", "hearth-program-")
	if err != nil {
		panic(err)
	}
	binDir = folder
	build := exec.Command("go", "build", "-tags", "headless", "-buildvcs=false",
		"-ldflags", "-X main.version=v1.2.3 -X main.commit=0123abc -X main.date=2026-01-02T03:04:05Z",
		"-o", filepath.Join(folder, binName), ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		panic(fmt.Sprintf("the program does not build: %v\n%s", err, out))
	}
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) {
		if err := os.RemoveAll(folder); err != nil {
			panic(err)
		}
		os.Exit(code)
	}))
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
