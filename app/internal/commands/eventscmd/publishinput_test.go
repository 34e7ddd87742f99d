package eventscmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/relay/protocol"
)

// Values and errors are reported in order with the right line numbers, regardless of
// whitespace and read boundaries.
func TestInput(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		var text strings.Builder
		var want []string
		line := 1
		gap := func(between bool) {
			gap := rapid.SampledFrom([]string{"\n", "\n\n", " ", "\r\n", "\t", ""}).Draw(t, "gap")
			if between || gap != "" {
				text.WriteString(gap)
				line += strings.Count(gap, "\n")
			}
		}
		for i := range rapid.IntRange(0, 20).Draw(t, "values") {
			gap(true)
			value, ids := fmt.Sprintf(`{"type":"t%d"}`, i), "generated"
			switch rapid.IntRange(0, 3).Draw(t, "form") {
			case 1:
				value, ids = fmt.Sprintf("{\"event\":\n{\"type\":\"t%d\"},\"id\":\"i%d\"}", i, i), fmt.Sprint("i", i)
			case 2:
				value, ids = fmt.Sprintf("{\"events\":[{\"event\":{\"type\":\"t%d\"}},\n\n{\"event\":{\"type\":\"t\"},\"id\":\"j\"}]}", i), "generated j"
			}
			text.WriteString(value)
			line += strings.Count(value, "\n")
			want = append(want, fmt.Sprintf("%d: %s", line, ids))
		}
		if invalid := rapid.SampledFrom([]string{"", "}", `{"type":`, `{"type":7}`, "null", `{"a":1,"a":2}`, "{\"type\":\"\xff\"}"}).Draw(t, "invalid"); invalid != "" {
			gap(true)
			text.WriteString(invalid)
			want = append(want, fmt.Sprintf("%d: invalid", line))
		} else {
			gap(false)
		}

		in := readInput(t.Context(), iotest.OneByteReader(strings.NewReader(text.String())))
		var got []string
		seen := make(map[string]bool)
		for v := range in.values {
			in.release(v)
			if v.err != nil {
				got = append(got, fmt.Sprintf("%d: invalid", v.line))
				continue
			}
			var ids []string
			for _, e := range v.events {
				if seen[e.id] && e.id != "j" {
					t.Fatalf("ID %s generated twice", e.id)
				}
				seen[e.id] = true
				if strings.Contains(e.id, ".") {
					e.id = "generated"
				}
				ids = append(ids, e.id)
			}
			got = append(got, fmt.Sprintf("%d: %s", v.line, strings.Join(ids, " ")))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("input %q (-want +got):\n%s", text.String(), diff)
		}
	})
}

// An unterminated value is read only up to the body limit. Earlier values are delivered.
func TestUnterminatedInput(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]string{"string": `"`, "array": "[", "event": `{"type":"a","x":"`, "whitespace": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			more := "1"
			switch begin {
			case "[":
				more = "1,"
			case "":
				more = " \n"
			}
			const limit = protocol.MaxBody + 1<<20
			text := strings.NewReader(`{"type":"good"}` + "\n" + begin + strings.Repeat(more, 2*protocol.MaxBody/len(more)))
			in := readInput(t.Context(), io.LimitReader(text, limit))
			var got []inputValue
			for v := range in.values {
				in.release(v)
				got = append(got, v)
			}
			if len(got) != 2 || got[0].err != nil || !errors.Is(got[1].err, errTooLarge) {
				t.Errorf("got %d values ending in %v, want 2 ending in errTooLarge", len(got), got[len(got)-1].err)
			}
		})
	}
}

// Batches are as large as the limits allow, and no value is lost.
func TestCollectBatch(t *testing.T) {
	t.Parallel()
	lines := slices.Concat(
		slices.Repeat([]string{`{"type":"small"}`}, maxBatchEvents+1),
		[]string{`{"events":[{"event":{"type":"a"}},{"event":{"type":"b"}}]}`},
		slices.Repeat([]string{`{"type":"large","x":"` + strings.Repeat("x", maxBatchBytes/2) + `"}`}, 3),
		[]string{`{"events":[{"event":{"type":"a"}}],"correlation_id":"c"}`, `{"type":"last"}`},
	)
	want := []int{maxBatchEvents, 1, 1, 1, 1, 1, 1, 1}
	in := &inputQueue{values: make(chan inputValue, len(lines))}
	var ids idSource
	for _, line := range lines {
		v, err := ids.parseValue([]byte(line))
		check(t, err)
		in.values <- v
	}
	close(in.values)
	var got []int
	seen := 0
	var next *inputValue
	for {
		var batch []inputValue
		if next != nil {
			batch, next = []inputValue{*next}, nil
		} else if v, ok := <-in.values; ok {
			batch = []inputValue{v}
		} else {
			break
		}
		if batch[0].batchable() {
			batch, next = collectBatch(in, batch)
		}
		got = append(got, len(batch))
		seen += len(batch)
	}
	if diff := cmp.Diff(want, got); diff != "" || seen != len(lines) {
		t.Errorf("%d of %d values (-want +got):\n%s", seen, len(lines), diff)
	}
}
