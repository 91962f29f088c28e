package tree

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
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

func TestTheManifestFormat(t *testing.T) {
	sum := [sha256.Size]byte{1}
	m := Manifest{entries: []entry{
		{kind: kindDir, path: "d"},
		{kind: kindFile, path: "d/f", size: 300, sum: sum},
		{kind: kindExecutable, path: "x", size: 4097, sum: sum},
		{kind: kindLink, path: "l", target: "d/f"},
	}}
	want := "dd\x00" + "fd/f\x00\xac\x02" + string(sum[:]) + "xx\x00\x81\x20" + string(sum[:]) + "ll\x00d/f\x00"
	compressed, err := m.pack()
	check.NoError(t, err)
	if got, err := io.ReadAll(flate.NewReader(bytes.NewReader(compressed))); string(got) != want || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	decoded, err := Unpack(compressed)
	check.NoError(t, err)
	if !slices.Equal(decoded.entries, m.entries) || decoded.DiskUsage() != 5*4096 {
		t.Errorf("got %v, using %d bytes", decoded.entries, decoded.DiskUsage())
	}
}

func TestDiskUsage(t *testing.T) {
	for size, want := range map[int64]int64{0: 4096, 1: 4096, 4096: 4096, 4097: 8192, 8192: 8192} {
		if got := DiskUsage(size); got != want {
			t.Errorf("%d bytes use %d, want %d", size, got, want)
		}
	}
}

func TestTheLimitsOfAManifest(t *testing.T) {
	isAccepted := func(entries ...entry) bool {
		compressed, err := (&Manifest{entries: entries}).pack()
		check.NoError(t, err)
		_, err = Unpack(compressed)
		return err == nil
	}
	half := entry{kind: kindFile, path: "a", size: 8 << 30}
	for size, want := range map[int64]bool{8 << 30: true, 8<<30 + 1: false, -1: false} { // -1 is encoded as 2⁶⁴-1.
		if isAccepted(half, entry{kind: kindFile, path: "b", size: size}) != want {
			t.Errorf("8 GiB and %d bytes: want %v", size, want)
		}
	}
	if !long.Wanted() {
		return
	}
	dirs := make([]entry, 250_001)
	for i := range dirs {
		dirs[i] = entry{kind: kindDir, path: strconv.Itoa(i)}
	}
	if !isAccepted(dirs[1:]...) || isAccepted(dirs...) {
		t.Error("the limit is not 250,000 entries")
	}
}

func TestStaysInside(t *testing.T) {
	for target, want := range map[string]bool{
		"x": true, ".": true, "..": true, "./../x": true, "../..": false, "./.././../x": false, "x/../y": false, "/x": false, "": false,
	} {
		if staysInside("dir/link", target) != want {
			t.Errorf("%q: want %v", target, want)
		}
	}
}
