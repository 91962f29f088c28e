package textfile

import (
	"crypto/rand"
	"testing"
)

func TestLooksMistyped(t *testing.T) {
	for text, want := range map[string]bool{
		NewPassphrase(rand.Text()):             false,
		"k3vqa-7mzpd-xw2ne-hb6ty-rc4uf-j":      false,
		"seven green ladders beside the river": false,
		"correct horse battery staple":         false,
		"k3vqa-7mzpd-xw2ne-hb6ty-rc4uf":        true,
		"k3vqa-7mzd-xw2ne-hb6ty-rc4uf-j":       true,
		"K3vqa-7mzpd-xw2ne-hb6ty-rc4uf-j":      true,
		"k3vqa-7mzpd-xw0ne-hb6ty-rc4uf-j":      true,
		"k3vqa 7mzpd xw2ne hb6ty rc4uf j":      true,
		"k3vqa7mzpd-xw2ne-hb6ty-rc4uf-j":       true,
		"k3vqa–7mzpd-xw2ne-hb6ty-rc4uf-j":      true,
		"k3vqa-7mzpd-xw2ne-hb6ty-rc4uf-j.":     true,
		`"k3vqa-7mzpd-xw2ne-hb6ty-rc4uf-j"`:    true,
	} {
		if got := LooksMistyped(text); got != want {
			t.Errorf("LooksMistyped(%q) = %t, want %t", text, got, want)
		}
	}
}
