package jsonstring

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func FuzzRoundTrip(f *testing.F) {
	for c := range rune(utf8.RuneSelf + 1) {
		f.Add(strings.Repeat("é", int(c)%5) + string(c) + "12345678")
	}
	f.Add(`\\" \`)
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		encodings := [][]byte{Append(nil, text)}
		if utf8.ValidString(text) {
			var decoded string
			check.NoError(t, json.Unmarshal(encodings[0], &decoded))
			check.Equal(t, "what encoding/json reads", decoded, text)
			encodings = append(encodings, check.Must(json.Marshal(text)))
		}
		for _, encoded := range encodings {
			quoted, rest := Cut(append(encoded, `,"next"`...))
			check.Equal(t, "the text", string(AppendUnquoted(nil, quoted)), text)
			check.Equal(t, "the rest", string(rest), `,"next"`)
		}
	})
}

func TestInvalidInputIsHarmless(t *testing.T) {
	check.Equal(t, "unquoted", string(AppendUnquoted(nil, []byte(`C:\dir\x41\u12\`))), "C: dirA u12 ")
	for _, unfinished := range []string{"", `"`, `"a\"`} {
		_, rest := Cut([]byte(unfinished))
		check.Equal(t, "the rest", len(rest), 0)
	}
}
