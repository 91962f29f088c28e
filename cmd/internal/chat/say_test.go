package chat

import "testing"

func TestNameAndRest(t *testing.T) {
	for in, want := range map[string][2]string{
		"bob hello":            {"bob", "hello"},
		"bob  hello  world":    {"bob", "hello  world"},
		`"Ann Lee" hi "there"`: {"Ann Lee", `hi "there"`},
		`"Ann"x`:               {"Ann", "x"},
	} {
		if name, text, err := nameAndRest("/w", "TEXT", in); err != nil || name != want[0] || text != want[1] {
			t.Errorf("%q: %q, %q, %v; want %q", in, name, text, err, want)
		}
	}
	for _, in := range []string{"", "bob", `"bob`, `"" hi`, `"bob"`, `"bob"  `} {
		if name, text, err := nameAndRest("/w", "TEXT", in); err == nil {
			t.Errorf("%q: %q, %q; want an error", in, name, text)
		}
	}
}
