package talk

import "testing"

func TestMentions(t *testing.T) {
	for text, want := range map[string]bool{
		"kim":                  true,
		"Thanks, Kim!":         true,
		"@KIM: lunch?":         true,
		"Kimberly, and Kim":    true,
		"Kimさん":                true,
		"请问Kim在吗":              true,
		"Kim님":                 true,
		"ねーKim":                true,
		"Kimberly":             false,
		"Joakim":               false,
		"kim2":                 false,
		"Kimé":                 false,
		"write to jo@kim.test": false,
		"":                     false,
	} {
		if got := Mentions(text, "Kim"); got != want {
			t.Errorf("Mentions(%q) = %v, want %v", text, got, want)
		}
	}
	if Mentions("a b", "") {
		t.Error("an empty name is mentioned")
	}
}
