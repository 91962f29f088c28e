package textfile

import (
	"testing"

	"golang.org/x/text/encoding/charmap"
)

func TestDecodeWindows1252AgreesWithPackageCharmap(t *testing.T) {
	for b := range 256 {
		raw := []byte{'a', byte(b), 'z'}
		want, err := charmap.Windows1252.NewDecoder().Bytes(raw)
		if got := DecodeWindows1252(raw); err != nil || got != string(want) {
			t.Errorf("byte %#x gives %q, want %q (%v)", b, got, want, err)
		}
	}
}
