package escape

import "testing"

func TestAppendUnicode(t *testing.T) {
	for r, want := range map[rune]string{
		0:        `x\u0000`,
		0x1b:     `x\u001b`,
		0xabcd:   `x\uabcd`,
		0xffff:   `x\uffff`,
		0x10000:  `x\ud800\udc00`,
		0x10ffff: `x\udbff\udfff`,
	} {
		if got := string(AppendUnicode([]byte("x"), r)); got != want {
			t.Errorf("AppendUnicode(%U) = %s, want %s", r, got, want)
		}
	}
}
