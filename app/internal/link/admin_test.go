package link

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

func TestSecondKeyIsNeverLent(t *testing.T) {
	t.Parallel()
	c := startServer(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header["Authorization"]) })
	c.AdminKey = "second-key"
	l := startLink(t, c, config.File{})
	for _, tt := range []struct{ path, token, want string }{
		{"/admin/keys", l.token, "[Bearer second-key]"},
		{"/reflex/v1/definitions", l.adminToken, "[Bearer second-key]"},
		{"/reflex/v1/definitions", l.token, "[Bearer device-key]"},
		{"/v1/limits", l.token, "[Bearer device-key]"},
		{"/mcp", l.token, "[Bearer device-key]"},
		{"/reflex/v1/definitions", "device-key", "[Bearer device-key]"},
		{"/hooks/token", l.adminToken, "[]"},
	} {
		do(t, l, tt.path, "", "Authorization", "Bearer "+tt.token).want(t, http.StatusOK, tt.want)
	}
	do(t, l, "/reflex/v1/rules", "", "Hearth-Space", "other").want(t, http.StatusOK, "[Bearer device-key]")
	do(t, l, "/admin/keys", "").want(t, http.StatusForbidden, "owner token")
	do(t, l, "/admin/keys", "", "Authorization", "Bearer device-key").want(t, http.StatusForbidden, "owner token")
	if state := do(t, l, attach.LinkStatePath, "", "Authorization", "Bearer "+l.token); strings.Contains(state.body, c.AdminKey) {
		t.Errorf("the link's state reveals the second key: %s", state.body)
	}

	c.AdminKey = ""
	l = startLink(t, c, config.File{})
	do(t, l, "/admin/keys", "", "Authorization", "Bearer "+l.token).want(t, http.StatusForbidden, "pair this computer again")
}

func TestAdministratorOwner(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), apptest.Timeout)
	defer cancel()
	srv := startRelay(t, t.TempDir(), 0)
	l := startLink(t, pairWith(t, srv), config.File{})
	owner := adminhttp.NewClient(adminhttp.At(l.State().URL, l.token))
	defer owner.Close()
	wantError := func(err error, text string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want %q", err, text)
		}
	}

	keys, err := srv.Keys(ctx)
	check(t, err)
	_, err = owner.Overview(ctx)
	wantError(err, "hearth keys admin "+keys[0].ID)
	check(t, srv.SetAdmin(ctx, keys[0].ID, true))

	changed, stop := owner.Changes()
	defer stop()
	select {
	case <-changed:
	case <-ctx.Done():
		t.Fatal("the change feed is silent")
	}

	hook, err := owner.AddHook(ctx, admin.HookSpec{Name: "job", Stream: "jobs"})
	check(t, err)
	path, ok := strings.CutPrefix(hook.LocalURL, l.State().URL)
	if !ok {
		t.Fatalf("the hook's local URL %s is not the link's", hook.LocalURL)
	}
	do(t, l, path, "{}").want(t, http.StatusOK, "")

	_, err = owner.Change(ctx, admin.Change{Name: new("Cellar")})
	check(t, err)
	_, err = owner.Change(ctx, admin.Change{Share: new(false)})
	wantError(err, "for good")
	if values, _ := srv.Settings(ctx); !values.Share.Value {
		t.Error("sharing is off")
	}

	check(t, owner.SetAdmin(ctx, keys[0].ID, false))
	_, err = owner.Keys(ctx)
	wantError(err, "not an administrator")
	do(t, l, "/v1/limits", "", "Authorization", "Bearer "+l.token).want(t, http.StatusOK, "")
}
