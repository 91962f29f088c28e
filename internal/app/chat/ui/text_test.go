package ui

import "testing"

func TestMentions(t *testing.T) {
	for text, want := range map[string]bool{
		"ann": true, "hi @Ann!": true, "annual plan, ann?": true, "annさん": true,
		"": false, "annual": false, "Joann": false, "ann2": false, "éann": false,
	} {
		if Mentions(text, "ANN") != want {
			t.Errorf("%q: want %t", text, want)
		}
	}
	if Mentions("a b", "") {
		t.Error("an empty name is mentioned")
	}
}
