package secrets

import (
	"slices"
	"strings"
	"testing"
)

func TestValuesAreRedactedAcrossWrites(t *testing.T) {
	values := RedactEnv([]string{"CI=123", "A=abcd", "B=abcdef=g", "KEY=first\r\nsecond\n", "EMPTY="})
	text := strings.Repeat("123 abcd, abcdef=g, second abc ", 3) + "first"
	want := strings.Repeat("123 ***, ***, *** abc ", 3) + "***"
	for size := 1; size <= len(text); size++ {
		var got strings.Builder
		w := values.Writer(&got)
		for chunk := range slices.Chunk([]byte(text), size) {
			w.Write(chunk)
		}
		if w.Flush(); got.String() != want {
			t.Fatalf("in writes of %d bytes: %q", size, &got)
		}
	}
}
