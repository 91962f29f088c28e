package curve

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestKeysWithALeadingZeroAreRegenerated(t *testing.T) {
	// The first of these secret keys begins with zero, and the second one's public key does.
	// The third key is good.
	var second []byte
	for i := 1; ; i++ {
		second = bytes.Repeat([]byte{byte(i), byte(i >> 8)}, 16)
		if second[0] == 0 {
			continue
		}
		if s := newSecretKey([keySize]byte(second)); s.public()[0] == 0 {
			break
		}
	}
	draws := append(counting(0, 32), second...)
	c, err := New(bytes.NewReader(append(draws, counting(0x40, 32)...)))
	if err != nil || !bytes.Equal(c.secret.bytes[:], counting(0x40, 32)) {
		t.Errorf("drew another pair than the third: %v, %v", c, err)
	}
	if _, err := New(bytes.NewReader(draws)); err == nil {
		t.Error("made a key without randomness")
	}
}

func TestSecretKeysAreNeverPrinted(t *testing.T) {
	c, err := vectorServer.WithMetadata("name", "server")
	if err != nil {
		t.Fatal(err)
	}
	raw, text := fmt.Sprintf("%x", c.secret.bytes[:]), Key(c.secret.bytes).String()
	numbers := strings.Trim(fmt.Sprint(c.secret.bytes[:]), "[]")
	var out strings.Builder
	h := &slog.HandlerOptions{Level: slog.LevelDebug}
	slog.New(slog.NewTextHandler(&out, h)).Info("text", "cert", c, "value", *c)
	slog.New(slog.NewJSONHandler(&out, h)).Info("json", "cert", c, "value", *c)
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%X", "%d", "%o", "%T %v"} {
		fmt.Fprintf(&out, verb+"\n", c, *c, struct{ C *Cert }{c}, struct{ c Cert }{*c})
	}
	shown := strings.ToLower(out.String())
	for _, secret := range []string{raw, strings.ToLower(text), numbers} {
		if strings.Contains(shown, secret) {
			t.Errorf("shows %s in:\n%s", secret, shown)
		}
	}
	if !strings.Contains(out.String(), z85S) {
		t.Errorf("does not show the public key:\n%s", out.String())
	}
	var none *Cert
	if none.HasSecret() || none.String() != "none" {
		t.Error("a nil certificate is valid")
	}
}

func TestCertTextRoundTrip(t *testing.T) {
	c := vectorServer
	for name, value := range map[string]string{"name": "Käthe", "note": `says "hi" # twice`, "a.b/c": "", "it": "isn't"} {
		var err error
		if c, err = c.WithMetadata(name, value); err != nil {
			t.Fatal(err)
		}
	}
	secret, err := c.AppendSecret(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range [][]byte{secret, c.AppendPublic(nil)} {
		got, err := ParseCert(text)
		if err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		if got.PublicKey() != c.PublicKey() || got.HasSecret() != bytes.Equal(text, secret) {
			t.Errorf("other keys from\n%s", text)
		}
		for _, e := range c.meta {
			if got.Metadata(e.name) != e.value {
				t.Errorf("%s is %q, want %q", e.name, got.Metadata(e.name), e.value)
			}
		}
	}
	if bytes.Contains(c.AppendPublic(nil), []byte(nameSecret)) {
		t.Error("the public text has the secret key")
	}
	if _, err := FromPublic(c.PublicKey()).AppendSecret(nil); !errors.Is(err, ErrCert) {
		t.Errorf("a secret text without a secret key: %v", err)
	}
}

// certText returns a certificate with these lines in its curve section.
func certText(lines ...string) string { return "curve\n    " + strings.Join(lines, "\n    ") + "\n" }

func TestThirdPartyCertTexts(t *testing.T) {
	public := `public-key = "` + z85S + `"`
	for name, text := range map[string]string{
		"Windows line ends":     strings.ReplaceAll("# c\n"+certText(public), "\n", "\r\n"),
		"single quotes":         certText(`public-key = '` + z85S + `'`),
		"no blanks, a comment":  certText(`public-key="` + z85S + `"# mine`),
		"no quotes":             certText("public-key = " + z85C),
		"no last line end":      strings.TrimRight(certText(public), "\n"),
		"other sections":        "other\n    public-key = x\n        deeper = 1\n" + certText(public, "color = red"),
		"three blanks":          "curve\n   " + public,
		"a tab":                 "curve\n\t" + public,
		"blanks all over":       " curve \n     " + public + " \n  \n",
		"no-break spaces":       "curve\n\u00a0\u00a0\u00a0\u00a0public-key\u00a0=\u00a0\"" + z85S + " \"",
		"a byte-order mark":     "\ufeff" + certText(public),
		"metadata with columns": "metadata\n    name   =   \"n\"   # who\n" + certText(public),
	} {
		want := z85S
		if strings.Contains(text, z85C) {
			want = z85C[:]
		}
		if strings.Contains(want, "#") && !strings.ContainsAny(text, `"'`) {
			t.Fatal("an unquoted # starts a comment: use another key")
		}
		c, err := ParseCert([]byte(text))
		if err != nil || c.PublicKey().String() != want {
			t.Errorf("%s: %v, %v", name, c, err)
		}
	}
}

func TestBadCertTexts(t *testing.T) {
	public, secret := `public-key = "`+z85S+`"`, `secret-key = "`+Key(vectorServer.secret.bytes).String()+`"`
	other := `secret-key = "` + Key(vectorClient.secret.bytes).String() + `"`
	many := "metadata\n"
	for i := range maxMetadata + 1 {
		many += fmt.Sprintf("    n%d = v\n", i)
	}
	for name, text := range map[string]string{
		"nothing":              "",
		"no public key":        certText(secret),
		"key in no section":    "    " + public,
		"keys of two pairs":    certText(public, other),
		"a key twice":          certText(public, public),
		"a short key":          certText(`public-key = "abc"`),
		"not Z85":              certText(`public-key = "` + strings.Repeat("#", 40) + `"`),
		"secret not Z85":       certText(public, `secret-key = "`+strings.Repeat("|", 40)+`"`),
		"open quotes":          certText(`public-key = "` + z85S),
		"rest after quotes":    certText(public + " x"),
		"no name":              certText(public, "= x"),
		"two words":            certText(public, "two words"),
		"metadata twice":       "metadata\n    a = 1\n    a = 2\n" + certText(public),
		"much metadata":        many + certText(public),
		"control character":    "metadata\n    a = \"x\x01\"\n" + certText(public),
		"not UTF-8":            "# \xff\n" + certText(public),
		"larger than any file": strings.Repeat("#\n", maxCert/2) + certText(public),
	} {
		c, err := ParseCert([]byte(text))
		if !errors.Is(err, ErrCert) {
			t.Errorf("%s: %v, %v", name, c, err)
		} else if strings.Contains(err.Error(), other[14:54]) || strings.Contains(err.Error(), secret[14:54]) {
			t.Errorf("%s: the error quotes a secret: %v", name, err)
		}
	}
}

func TestInvalidMetadataIsRejected(t *testing.T) {
	c := vectorClient
	for _, e := range []entry{
		{"", "v"}, {"two words", "v"}, {"n", "line\nline"}, {"n", `"'`}, {"n", strings.Repeat("v", 256)},
		{strings.Repeat("n", 256), "v"}, {"n=", "v"},
	} {
		if _, err := c.WithMetadata(e.name, e.value); !errors.Is(err, ErrCert) {
			t.Errorf("%q = %q: %v", e.name, e.value, err)
		}
	}
	for i := range maxMetadata {
		c, _ = c.WithMetadata(fmt.Sprint("n", i), "v")
	}
	if _, err := c.WithMetadata("more", "v"); !errors.Is(err, ErrCert) {
		t.Errorf("too many entries: %v", err)
	}
	changed, err := c.WithMetadata("n0", "w")
	if err != nil || changed.Metadata("n0") != "w" || c.Metadata("n0") != "v" {
		t.Errorf("a change of a copy: %q, %q, %v", changed.Metadata("n0"), c.Metadata("n0"), err)
	}
}

func FuzzCert(f *testing.F) {
	secret, _ := vectorServer.AppendSecret(nil)
	f.Add(secret)
	f.Add(vectorClient.AppendPublic(nil))
	f.Add([]byte("metadata\n    a = 'b\"' # c\n" + certText("public-key="+z85C)))
	f.Fuzz(func(t *testing.T, text []byte) {
		c, err := ParseCert(text)
		if err != nil {
			if !errors.Is(err, ErrCert) {
				t.Errorf("%v is no ErrCert", err)
			}
			return
		}
		again, err := ParseCert(c.AppendPublic(nil))
		if err != nil || again.PublicKey() != c.PublicKey() || fmt.Sprint(again.meta) != fmt.Sprint(c.meta) {
			t.Errorf("written and read again: %v, %v", again, err)
		}
	})
}
