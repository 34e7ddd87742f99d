package input

import "testing"

func TestPlainNumber(t *testing.T) {
	for text, want := range map[string]string{
		"0": "0", "70": "70", "-21.5": "-21.5", "1.10": "1.10", "-0.5": "-0.5", "10.00": "10", "-3.0": "-3", "-0.0": "0",
		"": "", "-": "", "007": "", "-01": "", "+49": "", "12E4": "", "7 8": "", "7.": "", ".5": "", "1.2.3": "", "21,5": "", "--1": "",
	} {
		if got, ok := PlainNumber(text); got != want || ok != (want != "") {
			t.Errorf("PlainNumber(%q) = %q, %t; want %q", text, got, ok, want)
		}
	}
}

func TestIsPhoneNumber(t *testing.T) {
	for text, want := range map[string]bool{
		"+4915112345678": true, "+1234567": true,
		"+123456": false, "+3.5": false, "+1234567.5": false, "1234567": false, "-1234567": false, "+": false, "": false,
	} {
		if got := IsPhoneNumber(text); got != want {
			t.Errorf("IsPhoneNumber(%q) = %v, want %v", text, got, want)
		}
	}
}
