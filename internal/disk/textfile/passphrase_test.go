package textfile

import (
	"testing"

	"golang.org/x/text/encoding/charmap"
)

// A difference would change the key that is derived from a passphrase.
func TestWindows1252MatchesTheReferenceDecoder(t *testing.T) {
	for b := range 256 {
		raw := string([]byte{'a', byte(b)})
		want, err := charmap.Windows1252.NewDecoder().String(raw)
		if got := decodeWindows1252(raw); got != want || err != nil {
			t.Errorf("%#x: got %q, want %q (%v)", b, got, want, err)
		}
	}
}
