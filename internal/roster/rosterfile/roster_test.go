package rosterfile

import (
	"bytes"
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

var signing = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

func wantError(t testing.TB, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("the error is %v, want %q", err, text)
	}
}

func sample(t testing.TB) *Roster {
	t.Helper()
	c := &Content{Owner: signing.Public().(ed25519.PublicKey), Serial: 3}
	check.NoError(t, c.Add(curve.Key{1}, "office", nil))
	check.NoError(t, c.Add(curve.Key{2}, "k\u00fcche", []string{"sensor", "Sensor", "lamp"}))
	check.NoError(t, c.Add(curve.Key{3}, "old", []string{"retired"}))
	check.NoError(t, c.SetRules("# who may what\n\n  sensor\twrite r/{name}/*\nretired call x"))
	check.NoError(t, c.Remove("old"))
	r, err := c.Sign(signing)
	check.NoError(t, err)
	return r
}

// asSaved returns a text as editors save it.
func asSaved(text string) map[string][]byte {
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	wide := []byte{0xFF, 0xFE}
	for _, unit := range utf16.Encode([]rune(windows)) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	return map[string][]byte{
		"unchanged":        []byte(text),
		"with a mark":      []byte("\ufeff" + windows),
		"in UTF-16":        wide,
		"with CR":          []byte(strings.ReplaceAll(text, "\n", "\r")),
		"with blanks":      []byte(strings.ReplaceAll(text, "\n", " \t\n") + "\n\n"),
		"without last end": []byte(strings.TrimSuffix(text, "\n")),
	}
}

func TestASignedRosterEqualsItsParsedText(t *testing.T) {
	signed := sample(t)
	check.Equal(t, "the content", signed.Content, check.Must(Parse(signed.Text)).Content)
}

func TestARosterAsEditorsSaveIt(t *testing.T) {
	want := sample(t)
	for how, data := range asSaved(string(want.Text)) {
		if got, err := Parse(data); err != nil || !bytes.Equal(got.Text, want.Text) || got.Rules != want.Rules {
			t.Errorf("%s: %v", how, err)
		}
	}
}

func TestATruncatedOrEditedRosterIsRefused(t *testing.T) {
	text := sample(t).Text
	for end := range len(text) - 1 {
		if _, err := Parse(text[:end]); err == nil {
			t.Fatalf("the first %d bytes are a roster", end)
		}
	}
	for _, c := range [][3]string{
		{"sensor lamp", "sensor admin", "edited"},
		{"serial 3", "serial 4", "edited"},
		{" old\n", " new\n", "edited"},
		{"rule retired call x\n", "rule * * *\n", "edited"},
		{"zyre-roster 1", "zyre-roster 2", "update the program"},
		{"former", "farmer", "line 6"},
	} {
		_, err := Parse(bytes.Replace(text, []byte(c[0]), []byte(c[1]), 1))
		wantError(t, err, c[2])
	}
	_, err := Parse(append(text, "rule * * *\n"...))
	wantError(t, err, "after the signature")
}

func TestARosterFromABackupIsNoticed(t *testing.T) {
	sign := func(c *Content) *Roster {
		r, err := c.Sign(signing)
		check.NoError(t, err)
		return r
	}
	backup := sample(t)
	c := backup.Draft()
	check.NoError(t, c.Remove("k\u00fcche"))
	check.NoError(t, c.Add(curve.Key{9}, "old", nil))
	changed := sign(c)
	if back, gone := changed.Undoes(backup); back != nil || gone != nil {
		t.Errorf("a true change brings back %q, and drops %q", back, gone)
	}
	if back, gone := sign(backup.Draft()).Undoes(changed); fmt.Sprint(back, gone) != "[k\u00fcche] [old]" {
		t.Errorf("a change of the backup brings back %q, and drops %q", back, gone)
	}
}

func TestLimitsOfARoster(t *testing.T) {
	c := sample(t).Draft()
	for i := len(c.Members); i < MaxMembers; i++ {
		c.Members = append(c.Members, access.Member{Key: curve.Key{9, byte(i), byte(i >> 8)}, Name: fmt.Sprint("m", i)})
	}
	full, err := c.Sign(signing)
	check.NoError(t, err)
	_, err = Parse(full.Text)
	check.NoError(t, err)
	wantError(t, full.Draft().Add(curve.Key{8}, "more", nil), "10000 members")
	c = sample(t).Draft()
	check.NoError(t, c.SetRules(strings.Repeat("# "+strings.Repeat("x", 1000)+"\n", MaxSize/1000)))
	_, err = c.Sign(signing)
	wantError(t, err, "limited to 2097152 bytes")
}

func FuzzRoster(d *testing.F) {
	for _, data := range asSaved(string(sample(d).Text)) {
		d.Add(data)
	}
	want := sample(d)
	d.Fuzz(func(t *testing.T, data []byte) {
		if r, err := Parse(data); err == nil && r.Owner.Equal(want.Owner) && r.Hash != want.Hash {
			t.Errorf("a changed roster has a good signature:\n%s", r.Text)
		}
		// Every member must be able to parse anything that an owner can sign.
		c := want.Draft()
		name, rules, _ := strings.Cut(string(data), "\n")
		if c.Add(curve.Key{7}, name, nil) != nil || c.SetRules(rules) != nil {
			return
		}
		signed, err := c.Sign(signing)
		check.NoError(t, err)
		if read, err := Parse(signed.Text); err != nil || read.Hash != signed.Hash {
			t.Errorf("%v:\n%q", err, signed.Text)
		}
	})
}
