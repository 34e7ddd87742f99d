package guard

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// Live bodies never share a buffer, even after a double Release.
func TestBodyBuffersDoNotAlias(t *testing.T) {
	t.Parallel()
	budget := NewBudget(1 << 30)
	read := func(b byte, size int) *Body {
		r := httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(bytes.Repeat([]byte{b}, size)))
		body, err := ReadBody(httptest.NewRecorder(), r, budget, 16<<20)
		if err != nil {
			t.Error(err)
			return nil
		}
		return body
	}
	var wg sync.WaitGroup
	for worker := range 8 {
		wg.Go(func() {
			for i := range 5 {
				// Sizes on both sides of each boundary.
				for _, size := range []int{0, 1 << 10, 1<<10 + 1, 60_000, 1 << 16, 1<<16 + 1, 2 << 20, 2<<20 + 1} {
					mark := byte(worker + 8*i)
					held := []*Body{read(mark, size), read(mark+100, size)}
					for k, body := range held {
						if body == nil {
							return
						}
						if want := bytes.Repeat([]byte{mark + byte(100*k)}, size); !bytes.Equal(body.Bytes, want) {
							t.Errorf("body of %d bytes was overwritten", size)
						}
					}
					held[0].Release()
					held[0].Release()
					held[1].Release()
				}
			}
		})
	}
	wg.Wait()
	if _, ok := budget.TryReserve(1 << 30); !ok {
		t.Error("reservation leaked")
	}
}
