package config

import (
	"slices"
	"strings"
	"testing"
)

func TestVariableAddsLocalUsers(t *testing.T) {
	saved, err := ParseFile([]byte(`{"local_users": [" pi ", "", "1001"]}`))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(localUsersVariable, "@sudo, @hearth,")

	got := Settings{Saved: saved}.LocalUsers()
	if want := []string{"pi", "1001", "@sudo", "@hearth"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnknownLocalUsers(t *testing.T) {
	saved, err := ParseFile([]byte(`{"local_users": ["no-such-user", "@no-such-group", "4242", "*"]}`))
	if err != nil {
		t.Fatal(err)
	}
	if w := saved.warnings; len(w) != 2 || !strings.Contains(w[0], "no-such-user") || !strings.Contains(w[1], "@no-such-group") {
		t.Errorf("the warnings are %q", w)
	}
}

func TestInvalidLocalUsers(t *testing.T) {
	if _, err := ParseFile([]byte(`{"local_users": [1001]}`)); err == nil || !strings.Contains(err.Error(), "each entry must be text") {
		t.Errorf("a number: got %v", err)
	}

	_, err := ParseFile([]byte(`{"local_users": ["pi,guest"]}`))
	if err == nil || !strings.Contains(err.Error(), `key "local_users": invalid local user`) {
		t.Errorf("the file: got %v", err)
	}

	t.Setenv(localUsersVariable, "pi;guest")
	_, err = Load(ForFolder(t.TempDir()))
	if err == nil || !strings.Contains(err.Error(), "HEARTH_LOCAL_USERS: invalid local user") {
		t.Errorf("the variable: got %v", err)
	}
}
