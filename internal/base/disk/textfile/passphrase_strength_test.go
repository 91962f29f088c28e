package textfile

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestIsWeak(t *testing.T) {
	for text, want := range map[string]bool{
		"x":                            true,
		"password123":                  true,
		"MyPassword2024!":              true,
		"our office network":           true,
		"four rather ordinary words":   true,
		"go go go go go go go go":      true,
		"a b c d e f g":                true,
		"abcdefghijklmnopqrstuvwxyz":   true,
		"123456789012345678901234":     true,
		"qwertyuiopasdfghjkl":          true,
		strings.Repeat("a", 100):       true,
		strings.Repeat("password", 10): true,
		"\xff\xfes\x00e\x00c\x00r\x00e\x00t\x001\x002\x003\x00": true,
		"cat dog owl pig fox":                                              false,
		"Gravel-Tulip-Orbit-Maple-Shiver":                                  false,
		"graveltuliporbitmapleshiver":                                      false,
		"山 猫 電車 雨 時計":                                                      false,
		"k7Qp2#Vx9mLw4Zr8":                                                 false,
		"9f86d081884c7d659a2feaa0c55ad015":                                 false,
		"\x00\x9c\xf1\x07\xe3\x88\x1b\xd4\xa0\x02\xfe\x91\xc5\x13\xb7\x8e": false,
	} {
		if got := IsWeak(text); got != want {
			t.Errorf("IsWeak(%q) = %t, want %t", text, got, want)
		}
	}
}

// The formats are those of zyre keygen --passphrase and of an invitation.
func TestGeneratedPassphrasesAreNotWeak(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for format, alphabet := range map[string]string{
		"xxxxx-xxxxx-xxxxx-xxxxx-xxxxx-x": "abcdefghijklmnopqrstuvwxyz234567",
		"xxxxxxxxxxxxxxxxxxxx":            "0123456789ABCDEFGHJKMNPQRSTVWXYZ",
	} {
		for range 5000 {
			text := strings.Map(func(r rune) rune {
				if r == 'x' {
					return rune(alphabet[random.IntN(len(alphabet))])
				}
				return r
			}, format)
			if IsWeak(text) {
				t.Fatalf("%s is weak", text)
			}
		}
	}
}
