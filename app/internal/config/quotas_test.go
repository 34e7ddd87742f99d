package config

import "testing"

func TestQuotas(t *testing.T) {
	for value, want := range map[string]uint64{ // 0 for an error
		`{"home": 1000}`: 1000, `{"home": "500 MB"}`: 500e6, `{"home": "1.5GiB"}`: 3 << 29,
		`{"home": "1,5 GB"}`: 0, `{"home": -1}`: 0, `{"home": 0}`: 0, `{"home": null}`: 0, `{"Home": 1}`: 0, `"1 GB"`: 0,
	} {
		f, err := ParseFile([]byte(`{"quotas": ` + value + `}`))
		if f.Quotas["home"] != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %v, %v; want %d", value, f.Quotas, err, want)
		}
	}
}
