package zyre

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// A file saved on Windows and reached through a symbolic link is read and extended in place.
func TestKnownFileAsEditorsSaveIt(t *testing.T) {
	dir := t.TempDir()
	file, link := filepath.Join(dir, "real"), filepath.Join(dir, "known")
	if err := os.Symlink("real", link); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	bob, carol := newCert(t), newCert(t)
	tabbed := ID{0xB0}.String() + "\t" + bob.String() + " \tbob "
	for name, text := range map[string]string{
		"a mark and no line end at the end": "\ufeff# mine\r\n" + tabbed,
		"UTF-16":                            utf16LE("# mine\r\n" + tabbed + "\r\n"),
	} {
		send(t, os.WriteFile(file, []byte(text), 0o640))
		k, err := openKnown(link)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if p := k.peers[ID{0xB0}]; p.key != bob.PublicKey() || p.name != "bob" {
			t.Errorf("%s: bob is %+v", name, p)
		}
		send(t, k.claim(ID{0xCA}, carol.PublicKey()))
		k.entered(&Event{Peer: ID{0xCA}, Name: "carol"})
		send(t, k.save())
		knows(t, file, "# mine\n", tabbed+"\n", knownLine(ID{0xCA}, carol, "carol"))
		if info, err := os.Lstat(link); err != nil || info.Mode()&fs.ModeSymlink == 0 {
			t.Errorf("%s: the link became %v, %v", name, info.Mode(), err)
		}
	}
}
