package wire

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"
)

func TestBytesOfTheSmallestCall(t *testing.T) {
	want, _ := hex.DecodeString("5a5356312043414c4c20396633633162376164323034653666382d3120726576657273650a0a68656c6c6f")
	got := AppendBody(AppendFirst(nil, "ZSV1", "CALL", "9f3c1b7ad204e6f8-1", "reverse"), []byte("hello"))
	if !bytes.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	m, err := Parse("ZSV1", got)
	if err != nil || string(m.Verb) != "CALL" || m.Word(0) != "9f3c1b7ad204e6f8-1" || m.Word(1) != "reverse" || m.Word(2) != "" || string(m.Body) != "hello" {
		t.Fatalf("read back %+v, %v", m, err)
	}
}

func TestLines(t *testing.T) {
	b := AppendFirst(nil, "ZSV1", "CALL", "x", "y", "surplus")
	b = AppendNumber(b, "timeout", 5000)
	b = AppendLine(b, "x-title", "grüße: alle")
	b = AppendLine(b, "credit", "many")
	m, err := Parse("ZSV1", AppendBody(b, []byte("\n\nbody\n\n")))
	if err != nil || string(m.Body) != "\n\nbody\n\n" {
		t.Fatalf("%q, %v", m.Body, err)
	}
	if n, ok := m.Number("timeout"); n != 5000 || !ok {
		t.Errorf("timeout: %d, %v", n, ok)
	}
	if _, ok := m.Number("credit"); ok {
		t.Error("a number that cannot be read is not absent")
	}
	if v, _ := m.Line("x-title"); v != "grüße: alle" {
		t.Errorf("x-title: %q", v)
	}
	if _, ok := m.Line("title"); ok {
		t.Error("found a line that is not there")
	}
}

func TestRefused(t *testing.T) {
	for name, s := range map[string]string{
		"no empty line":          "ZSV1 CALL a b\nbody",
		"a head that is too big": "ZSV1 CALL a b\nx: " + strings.Repeat("x", MaxHead) + "\n\n",
		"another magic":          "ZSV2 CALL a\n\n",
		"no space after it":      "ZSV1",
		"no word":                "ZSV1 CALL\n\n",
		"a small letter":         "ZSV1 CaLL a\n\n",
		"a verb of 17 letters":   "ZSV1 ABCDEFGHIJKLMNOPQ a\n\n",
		"two spaces":             "ZSV1 CALL  a\n\n",
		"a space at the end":     "ZSV1 CALL a \n\n",
		"a control character":    "ZSV1 CALL a\x1b\n\n",
		"a carriage return":      "ZSV1 CALL a\r\n\n",
		"a word of 256 bytes":    "ZSV1 CALL " + strings.Repeat("x", 256) + "\n\n",
		"a line without a blank": "ZSV1 CALL a\nkey:x\n\n",
		"a line in capitals":     "ZSV1 CALL a\nKey: x\n\n",
		"a line twice":           "ZSV1 CALL a\nkey: x\nb: y\nkey: z\n\n",
		"an escape in a line":    "ZSV1 CALL a\nkey: \x1b[2J\n\n",
	} {
		if m, err := Parse("ZSV1", []byte(s)); err == nil {
			t.Errorf("%s: read as %+v", name, m)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("ZSV1 CALL 9f3c1b7ad204e6f8-1 reverse\ntimeout: 5000\ncredit: 262144\n\nhello"))
	f.Add([]byte("ZSV1 FAIL x 500\n\ndisk full"))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Parse("ZSV1", b)
		if err != nil {
			return
		}
		var words []string
		for i := 0; m.Word(i) != ""; i++ {
			words = append(words, m.Word(i))
		}
		again := AppendBody(append(AppendFirst(nil, "ZSV1", string(m.Verb), words...), m.Lines()...), m.Body)
		if !bytes.Equal(b, again) {
			t.Fatalf("%q was read, and written as %q", b, again)
		}
	})
}
