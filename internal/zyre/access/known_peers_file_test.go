package access

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// A file saved on Windows and reached through a symbolic link is read and extended in place.
func TestKnownFileAsEditorsSaveIt(t *testing.T) {
	dir := t.TempDir()
	file, link := filepath.Join(dir, "real"), filepath.Join(dir, "known")
	if err := os.Symlink("real", link); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	bob, carol := newCert(t), newCert(t)
	tabbed := zre.ID{0xB0}.String() + "\t" + bob.String() + " \tbob "
	for name, text := range map[string]string{
		"a mark and no line end at the end": "\ufeff# mine\r\n" + tabbed,
		"UTF-16":                            utf16LE("# mine\r\n" + tabbed + "\r\n"),
	} {
		check.NoError(t, os.WriteFile(file, []byte(text), 0o640))
		k, err := OpenKnownPeers(link)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if p := k.peers[zre.ID{0xB0}]; p.key != bob.PublicKey() || p.name != "bob" {
			t.Errorf("%s: bob is %+v", name, p)
		}
		check.NoError(t, k.Claim(zre.ID{0xCA}, carol.PublicKey()))
		k.Entered(zre.ID{0xCA}, "carol")
		check.NoError(t, k.Save())
		want := "# mine\n" + tabbed + "\n" + fmt.Sprintln(zre.ID{0xCA}, carol.PublicKey(), "carol")
		if saved, _ := os.ReadFile(file); string(saved) != want {
			t.Errorf("%s: the file contains %q, want %q", name, saved, want)
		}
		if info, err := os.Lstat(link); err != nil || info.Mode()&fs.ModeSymlink == 0 {
			t.Errorf("%s: the link became %v, %v", name, info.Mode(), err)
		}
	}
}

func TestOpenRejectsUnusablePaths(t *testing.T) {
	nowhere := filepath.Join(t.TempDir(), "no directory", "known")
	if _, err := OpenKnownPeers(nowhere); err == nil {
		t.Error("no error without a directory to write to")
	}
	if _, err := OpenKnownPeers(t.TempDir()); err == nil {
		t.Error("no error for a directory")
	}
	if runtime.GOOS == "windows" {
		return // has other permissions
	}
	file := filepath.Join(t.TempDir(), "known")
	check.NoError(t, os.WriteFile(file, nil, 0o600))
	check.NoError(t, os.Chmod(file, 0o620))
	if _, err := OpenKnownPeers(file); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Errorf("writable by others: %v", err)
	}
}

func FuzzParseKnown(f *testing.F) {
	id, key := strings.Repeat("A0", 16), strings.Repeat("0", 39)+"1"
	f.Add(id + " " + key + " name\n# comment\n\n")
	f.Add(id + "  " + key + "\r\n")
	f.Fuzz(func(t *testing.T, text string) {
		peers, err := parseKnown(text)
		if err != nil {
			return
		}
		var again string
		for id, p := range peers {
			again += p.line(id)
		}
		back, err := parseKnown(again)
		if err != nil || len(back) != len(peers) {
			t.Fatalf("%q becomes %q: %v", text, again, err)
		}
		for id, p := range peers {
			if back[id].key != p.key {
				t.Fatalf("%v has key %v, and had %v", id, back[id].key, p.key)
			}
		}
	})
}

// utf16LE returns text as PowerShell saves it.
func utf16LE(text string) string {
	data := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		data = binary.LittleEndian.AppendUint16(data, unit)
	}
	return string(data)
}
