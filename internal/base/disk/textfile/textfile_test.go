package textfile

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestDecodeAcceptsCommonEncodings(t *testing.T) {
	const want = "five random wörds\nand 🐟\n"
	crlf := strings.ReplaceAll(want, "\n", "\r\n")
	for name, data := range map[string]string{
		"UTF-8":                     want,
		"with a mark":               mark + want,
		"Windows line ends":         mark + crlf,
		"old Mac line ends":         strings.ReplaceAll(want, "\n", "\r"),
		"two files joined":          mark + "five random wörds\r\n" + mark + "and 🐟\n",
		"UTF-16, little-endian":     encode16(binary.LittleEndian, mark+crlf),
		"UTF-16, big-endian":        encode16(binary.BigEndian, mark+want),
		"mixed line ends and marks": "five random wörds\r\nand 🐟\n" + mark,
	} {
		if got, err := Decode([]byte(data)); err != nil || got != want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for _, text := range []string{"", "a", "\ufffd"} {
		if got, err := Decode([]byte(text)); err != nil || got != text {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func TestDecodeErrorsDescribeTheProblem(t *testing.T) {
	for name, c := range map[string]struct{ data, want string }{
		"a Windows code page":      {"one\r\nw\xf6rds", "line 2 contains an invalid character"},
		"a mark and a code page":   {mark + "\xf6", "line 1 contains an invalid character"},
		"a mark in a character":    {"\xc3" + mark + "\xb6", "line 1 contains an invalid character"},
		"a zero byte":              {"one\ntwo\x00", "line 2 contains a zero byte"},
		"UTF-16 without a mark":    {encode16(binary.LittleEndian, "one"), "line 1 contains a zero byte"},
		"UTF-16 BE without a mark": {encode16(binary.BigEndian, "one"), "line 1 contains a zero byte"},
		"half a character":         {encode16(binary.LittleEndian, mark+"one\n") + "x", "line 2 contains an invalid character"},
		"half a pair":              {"\xff\xfe\x00\xd8", "line 1 contains an invalid character"},
		"UTF-32":                   {"\xff\xfe\x00\x00a\x00\x00\x00", "line 1 contains a zero byte"},
	} {
		got, err := Decode([]byte(c.data))
		if !errors.Is(err, ErrEncoding) || !strings.HasSuffix(err.Error(), c.want+": save the file as UTF-8") {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
}

func TestPassphraseIsTheSameForTheSameWords(t *testing.T) {
	const want = "five random wörds"
	for name, raw := range map[string]string{
		"as typed":           want,
		"a line end":         want + "\r\n",
		"a trailing blank":   want + " ",
		"a tab":              "five\trandom  wörds",
		"decomposed":         "five random wo\u0308rds",
		"a mark":             mark + want,
		"UTF-16":             encode16(binary.LittleEndian, mark+want+"\r\n"),
		"no-break spaces":    "five\u00a0random\u00a0wörds",
		"a line for a word":  "five\nrandom\nwörds\n",
		"a blank in front":   " " + want,
		"UTF-16, trimmed":    strings.TrimRight(encode16(binary.BigEndian, mark+want+"\n"), "\r\n"),
		"UTF-16, no mark":    encode16(binary.LittleEndian, want),
		"Latin-1":            "five random w\xf6rds\r\n",
		"decomposed, marked": mark + "five random wo\u0308rds \r\n",
	} {
		if got := Passphrase(raw); got != want {
			t.Errorf("%s: %q", name, got)
		}
		if IsLegacy(raw) != (name == "Latin-1") {
			t.Errorf("%s: is legacy: %v", name, IsLegacy(raw))
		}
	}
	for _, raw := range []string{"\x9f\x01 random bytes", "\x81 is nothing in Windows-1252"} {
		if Passphrase(raw) != raw {
			t.Errorf("bytes that are no text became %q", Passphrase(raw))
		}
	}
}

func TestReadChecksSizeAndMode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(mark+"words\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := ReadStored(path, 10, OwnerReads); err != nil || got != "words\n" {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := ReadStored(path, 9, OwnerReads); err == nil || !strings.Contains(err.Error(), path+" is larger than 9 bytes") {
		t.Errorf("too long: %v", err)
	}
	if runtime.GOOS == "windows" {
		return
	}
	for _, c := range []struct {
		mode   os.FileMode
		access Access
		want   string
	}{
		{0o640, OwnerReads, "others can read it: run chmod 600 " + path},
		{0o620, OwnerWrites, "others can write to it: run chmod 600 " + path},
		{0o602, GroupWrites, "others can write to it: run chmod o-w " + path},
		{0o777, OwnerReads, "chmod 600 " + path + ", or mount the disk with umask=077"},
		{0o644, OwnerWrites, ""},
		{0o664, GroupWrites, ""},
		{0o666, Anyone, ""},
	} {
		if err := os.Chmod(path, c.mode); err != nil {
			t.Fatal(err)
		}
		_, err := ReadStored(path, 10, c.access)
		if c.want == "" && err != nil || c.want != "" && (!errors.Is(err, ErrMode) || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("mode %#o: %v, want %q", c.mode, err, c.want)
		}
	}
}

func encode16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(mark + "a\r\n"))
	f.Add([]byte(encode16(binary.BigEndian, "a\r\n")))
	f.Fuzz(func(t *testing.T, data []byte) {
		text, err := Decode(data)
		if err != nil {
			if !errors.Is(err, ErrEncoding) {
				t.Error(err)
			}
			return
		}
		if again, err := Decode([]byte(text)); err != nil || again != text {
			t.Errorf("%q became %q, %v", text, again, err)
		}
		if once := Passphrase(text); Passphrase(once) != once {
			t.Errorf("%q became %q", once, Passphrase(once))
		}
	})
}
