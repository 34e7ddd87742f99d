package eventschema

import (
	"strings"
	"testing"
)

// The limit also holds after a duplicate name and a lone surrogate, which encoding/json accepts.
func TestSchemaDepthLimit(t *testing.T) {
	for levels, refused := range map[int]bool{64: false, 65: true, 20_000: true} {
		value := strings.Repeat("[", levels-1) + `"[{\""` + strings.Repeat("]", levels-1)
		_, err := Compile([]byte(`{"title":"[[","title":"\ud800","const":` + value + `}`))
		if (err != nil) != refused || refused && err.Error() != "nesting exceeds 64 levels" {
			t.Errorf("%d levels: got the error %v", levels, err)
		}
	}
}
