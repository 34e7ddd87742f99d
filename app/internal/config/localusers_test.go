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

func TestInvalidLocalUsers(t *testing.T) {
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
