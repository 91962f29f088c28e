package textfile

import (
	"errors"
	"strings"
	"testing"
)

func TestZerosAtEitherEndAreDamage(t *testing.T) {
	zeros := func(n int) string { return strings.Repeat("\x00", n) }
	for text, want := range map[string]bool{
		"": false, "a": false, zeros(1): true, zeros(2): true, "a" + zeros(7): false, "a" + zeros(8): true,
		zeros(7) + "a": false, zeros(8) + "a": true, "a" + zeros(8) + "a": false,
	} {
		_, err := DecodeStored([]byte(text))
		if errors.Is(err, ErrZeros) != want || want && !errors.Is(err, ErrEncoding) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
