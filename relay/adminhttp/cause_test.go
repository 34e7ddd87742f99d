package adminhttp

import (
	"errors"
	"net/http/httptest"
	"testing"

	"hearth/internal/base/cause"
)

func TestCauseTravelsAsCode(t *testing.T) {
	for want, err := range map[cause.Code]error{
		cause.NoSpace: cause.With(cause.NoSpace, cause.New("other words", "a remedy")),
		"":            errors.New("free some space"),
	} {
		w := httptest.NewRecorder()
		refuse(w, err)
		got := decodeRefusal(w.Code, w.Body.Bytes())
		if cause.Of(got) != want || got.Error() != err.Error() || cause.Hint(got) != cause.Hint(err) {
			t.Errorf("got %q with the cause %q, want %q with %q", got, cause.Of(got), err, want)
		}
	}
}
