package textfile

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// passphraseVectors maps the content of a file to the text from which release 0.9.0 derives its keys. An empty
// value means the content itself. Never change a vector, because that would lock its user out.
var passphraseVectors = map[string]string{
	"w\xc3\xb6rd\xef\xbf\xbd":                 "wörd\ufffd",
	"\xef\xbb\xbfa\xef\xbb\xbfb\r\nc":         "ab c",
	"\xef\xbb\xbfw\xf6rd":                     "ï»¿wörd",
	"w\xf6rd \x80\x93\x9f\xa0x":               "wörd €“Ÿ x",
	"a\xc3\xef\xbb\xbf\xb6":                   "aÃï»¿¶",
	"\xff\xfew\x00\xf6\x00":                   "wö",
	"\xfe\xff\x00w\xd8\x3d\xdc\x1f":           "w🐟",
	"w\x00\xf6\x00\r\x00\n\x00":               "wö",
	"\x00w\x00\xf6":                           "wö",
	"\x00w\x00\xf6\x00":                       "wö",
	"w\x00":                                   "w",
	"\xff\xfew\x00x":                          "w\u0a78",
	"\x00\x4e\x2d\x4e":                        "N\u2d4e",
	"\xff\xfe\xfd\xff":                        "ÿþýÿ",
	"\xfe\xff\xd8\x3d":                        "þÿØ=",
	"\xff":                                    "ÿ",
	"\x2d\x4ea\x00":                           "",
	"\xff\xfe\x00\x00a\x00\x00\x00":           "",
	"a\x00\x00\x00b\x00":                      "",
	"\x00\x00a\x00":                           "",
	"a\x00\x00\xd8":                           "",
	"\x81\x8d\x8f\x90\x9d":                    "",
	"\x9f\x01\xfe \x20\x13\xc4\x00\x7f\xe0\n": "",
}

func TestPassphrasesKeepTheirKeys(t *testing.T) {
	for raw, want := range passphraseVectors {
		if want == "" {
			want = raw
		}
		if got := Passphrase(raw); got != want {
			t.Errorf("%q: got %q, want %q", raw, got, want)
		}
	}
}

func TestOnlyStoredDataMayBeUTF16WithoutAMark(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		check.NoError(t, os.WriteFile(path, []byte(encode16(order, "kéy\r\n")), 0o600))
		check.Equal(t, "stored data", check.Must(ReadStored(path, 10, OwnerReads)), "kéy\n")
		_, err := Read(path, 10)
		check.Equal(t, "another file is refused", errors.Is(err, ErrEncoding), true)
	}
}
