package framing

import "testing"

func TestIsPrivateFile(t *testing.T) {
	for modes, want := range map[string]bool{
		"": false, "644": false, "775:20/755/444:20": false, "700/": false, "700/755/": false,
		"600": true, "640:20": true, "604": true, "700/755/644": true, "744/644": true,
	} {
		if IsPrivateFile(modes) != want {
			t.Errorf("%q: want %t", modes, want)
		}
	}
}
