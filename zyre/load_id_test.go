package zyre

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"unicode/utf16"
)

func TestLoadIDCreatesAndReusesItsFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "node.id")
	id, err := LoadID(file)
	send(t, err)
	if id.IsZero() || id[6]>>4 != 4 || id[8]>>6 != 2 {
		t.Errorf("%s is not a random UUID", id)
	}
	again, err := LoadID(file)
	if err != nil || again != id {
		t.Errorf("first %s, then %s, %v", id, again, err)
	}
	text, err := os.ReadFile(file)
	if err != nil || string(text) != id.String()+"\n" {
		t.Errorf("the file holds %q, %v", text, err)
	}
	info, err := os.Stat(file)
	send(t, err)
	if mode := info.Mode(); runtime.GOOS != "windows" && mode != 0o600 {
		t.Errorf("the file has mode %v", mode)
	}
	if rest, err := os.ReadDir(filepath.Dir(file)); err != nil || len(rest) != 1 {
		t.Errorf("%v, %v are left beside it", rest, err)
	}
}

func TestLoadIDReadsEveryForm(t *testing.T) {
	want, _ := ParseID("0123456789ABCDEF0123456789ABCDEF")
	for _, text := range []string{
		"0123456789ABCDEF0123456789ABCDEF", "0123456789abcdef0123456789abcdef\n",
		" \t01234567-89ab-cdef-0123-456789abcdef\r\n\n", "{01234567-89ab-cdef-0123-456789abcdef}",
		"\ufeff0123456789ABCDEF0123456789ABCDEF\r\n", utf16LE("0123456789ABCDEF0123456789ABCDEF\r\n"),
	} {
		file := filepath.Join(t.TempDir(), "node.id")
		send(t, os.WriteFile(file, []byte(text), 0o644))
		if id, err := LoadID(file); err != nil || id != want {
			t.Errorf("%q is read as %s, %v", text, id, err)
		}
	}
}

func TestLoadIDRefuses(t *testing.T) {
	for text, says := range map[string]string{
		"":                                 "is empty",
		"alice":                            "remove the file",
		"0123456789ABCDEF0123456789ABCDE":  "32 hex digits",
		"00000000000000000000000000000000": "all-zero ID",
		strings.Repeat("0", 1<<20):         "larger than 256 bytes",
		"0123456789ABCDEF0123456789ABCDEF 0123456789ABCDEF0123456789ABCDEF": "remove the file",
	} {
		file := filepath.Join(t.TempDir(), "node.id")
		send(t, os.WriteFile(file, []byte(text), 0o600))
		id, err := LoadID(file)
		if err == nil || !id.IsZero() || !strings.Contains(err.Error(), says) || !strings.Contains(err.Error(), file) {
			t.Errorf("%.40q is read as %s, %v; want an error with %q", text, id, err, says)
		}
		if after, _ := os.ReadFile(file); string(after) != text {
			t.Errorf("%.40q was overwritten with %.40q", text, after)
		}
	}
	if _, err := LoadID(t.TempDir()); err == nil {
		t.Error("a folder is read")
	}
	nowhere := filepath.Join(t.TempDir(), "missing", "node.id")
	if _, err := LoadID(nowhere); !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), "missing") {
		t.Errorf("in a folder that is not there: %v", err)
	}
}

func TestLoadIDConcurrently(t *testing.T) {
	file := filepath.Join(t.TempDir(), "node.id")
	ids := make([]ID, 32)
	var all sync.WaitGroup
	for i := range ids {
		all.Go(func() {
			var err error
			if ids[i], err = LoadID(file); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	for _, id := range ids {
		if id != ids[0] {
			t.Fatalf("%s and %s", id, ids[0])
		}
	}
}

// utf16LE returns text as PowerShell saves it.
func utf16LE(text string) string {
	data := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		data = binary.LittleEndian.AppendUint16(data, unit)
	}
	return string(data)
}

// A symbolic link to a missing file stays a link, as in a directory of settings under version
// control.
func TestLoadIDFollowsALink(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "node.id")
	if err := os.Symlink("real.id", file); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	if _, err := os.Readlink(file); err != nil {
		t.Skip("Wine reports success, but creates no symbolic link: ", err)
	}
	id, err := LoadID(file)
	send(t, err)
	if text, err := os.ReadFile(filepath.Join(dir, "real.id")); err != nil || string(text) != id.String()+"\n" {
		t.Errorf("%q, %v", text, err)
	}
}
