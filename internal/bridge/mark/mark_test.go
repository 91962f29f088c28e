package mark

import "testing"

func TestEncodeMakesOneWord(t *testing.T) {
	for name, word := range map[string]string{"a b.*": "a%20b%2E%2A", "": "-", "-": "%2D", "CHAT": "CHAT", "ü": "%C3%BC"} {
		if got := Encode(name); got != word {
			t.Errorf("Encode(%q) = %q, want %q", name, got, word)
		}
		if got, ok := Decode(word); got != name || !ok {
			t.Errorf("Decode(%q) = %q, %v", word, got, ok)
		}
	}
	for _, word := range []string{"", "%", "%2", "%2d", "a b", "%41", "%zz"} {
		if got, ok := Decode(word); ok {
			t.Errorf("Decode(%q) = %q, want it refused", word, got)
		}
	}
}
