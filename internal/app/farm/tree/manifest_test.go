package tree

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
)

func packed(plain []byte) []byte {
	var b bytes.Buffer
	w := newCompressor(&b)
	w.Write(plain)
	w.Close()
	return b.Bytes()
}

// badManifests have | in place of the zero byte.
var badManifests = []string{
	"d..|", "d../x|", "d/x|", "d.|", "d|", "da/|", "da|da/../..|", "da|da|", "da/b|",
	"la|/etc|", "la|..|", "la|.|lb|a/..|", "da|la/l|../..|", "la|.|da/b|",
	"fa|", "fa|\xff\xff\xff\xff\xff\xff\xff\xff\x7f" + strings.Repeat("s", 32), "da", "?a|",
}

func TestNoPathOrLinkLeadsOut(t *testing.T) {
	for _, text := range badManifests {
		if _, err := Unpack(packed([]byte(strings.ReplaceAll(text, "|", "\x00")))); err == nil {
			t.Errorf("%q was taken", text)
		}
	}
	if _, err := Unpack(packed([]byte("da\x00la/l\x00../b\x00"))); err != nil {
		t.Error(err)
	}
}

func TestAManifestUnpacksToABoundedSize(t *testing.T) {
	if _, err := Unpack(packed(bytes.Repeat([]byte("d"), maxUnpacked+2))); err == nil {
		t.Error("it was taken")
	}
}

func FuzzUnpack(f *testing.F) {
	for _, text := range append(badManifests, "da|la/l|../b|") {
		f.Add([]byte(strings.ReplaceAll(text, "|", "\x00")))
	}
	f.Fuzz(func(t *testing.T, plain []byte) {
		m, err := Unpack(packed(plain))
		if err != nil {
			return
		}
		for _, e := range m.entries {
			if !filepath.IsLocal(e.path) || e.kind == kindLink && !filepath.IsLocal(filepath.Join(e.path, "..", e.target)) {
				t.Errorf("%+v leads out", e)
			}
		}
	})
}
