package main

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"hearth/internal/bucket/buckettest"
)

// bucketsKey is the key of a script's buckets.
type bucketsKey struct{}

// bucketCommand returns the script command "bucket", whose servers stop with t:
//
//	bucket NAME                     serve the bucket "home"; set $NAME to the endpoint
//	bucket NAME down|up             drop or serve requests
//	bucket NAME hang                answer no upload; write a line to NAME.hung for the first
//	bucket NAME lifecycle FILE      keep versions, and serve FILE as the lifecycle rules
//	bucket NAME newest PREFIX VAR   set $VAR to the name of the newest backup
//	bucket NAME replace OLD [NEW]   replace or delete the objects whose content is OLD
func bucketCommand(t *testing.T) func(*testscript.TestScript, bool, []string) {
	return func(ts *testscript.TestScript, _ bool, args []string) {
		servers := ts.Value(bucketsKey{}).(map[string]*buckettest.Server)
		if len(args) == 1 {
			servers[args[0]] = buckettest.Start(t)
			ts.Setenv(args[0], servers[args[0]].URL)
			return
		}

		switch s := servers[args[0]]; args[1] {
		case "down":
			s.Intercept(buckettest.Down)
		case "up":
			s.Intercept(nil)
		case "hang":
			hung := ts.MkAbs(args[0] + ".hung")
			ts.Check(os.WriteFile(hung, nil, 0o600))
			s.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
				if r.Method != http.MethodPut {
					return false
				}
				_, _ = io.Copy(io.Discard, r.Body)          // the server then notices the client's end
				_ = os.WriteFile(hung, []byte("\n"), 0o600) // or the script times out
				<-r.Context().Done()
				return true
			})
		case "lifecycle":
			rules := ts.ReadFile(args[2])
			s.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				switch query := r.URL.Query(); {
				case query.Has("versioning"):
					io.WriteString(w, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
				case query.Has("lifecycle"):
					io.WriteString(w, rules)
				default:
					return false
				}
				return true
			})
		case "newest":
			var marker struct{ Backups []struct{ Name string } }
			for _, data := range s.Objects(args[2] + "hearth-backups.") {
				ts.Check(json.Unmarshal(data, &marker))
			}
			ts.Setenv(args[3], marker.Backups[len(marker.Backups)-1].Name)
		case "replace":
			for key, data := range s.Objects("") {
				switch {
				case string(data) != args[2]:
				case len(args) == 3:
					s.Delete(key)
				default:
					s.Put(key, []byte(args[3]))
				}
			}
		default:
			ts.Fatalf("unknown operation %q", args[1])
		}
	}
}

// clearAWS hides the inherited AWS_* variables from a test.
func clearAWS(t *testing.T) {
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
}
