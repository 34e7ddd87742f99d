package rules

import "testing"

func TestArithmeticMixesNumbers(t *testing.T) {
	event, err := Decode([]byte(`{"i": 35, "d": 35.5, "long": 9007199254740993}`))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"event.i * 1.5":              "52.5",
		"event.d * 3":                "106.5",
		"1 + event.d":                "36.5",
		"event.i - 0.5":              "34.5",
		"event.d / 10":               "3.55",
		"event.i / 10.0":             "3.5",
		"event.i / 10":               "3",
		"event.d % 2":                "1.5",
		"event.i % 2":                "1",
		"size(event) * 0.5":          "1.5",
		"size(event) > 2.5":          "true",
		"event.i * 2.0 == 70":        "true",
		"event.i in [35.0]":          "true",
		"'i' in event":               "true",
		"event.long + 2":             "9007199254740995",
		"[1, 2].map(x, x * 0.25)[1]": "0.5",
	} {
		x, err := filterLanguage.Expression(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got, err := x.Value(Bind().With("event", event)); err != nil || Text(got) != want {
			t.Errorf("%s = %s, %v; want %s", text, Text(got), err, want)
		}
	}
}
