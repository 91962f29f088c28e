package curve

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func TestListsOfKeys(t *testing.T) {
	named, err := FromPublic(vectorServer.PublicKey()).WithMetadata("name", "the server")
	if err != nil {
		t.Fatal(err)
	}
	server, client := Listed{vectorServer.PublicKey(), "the server"}, Listed{vectorClient.PublicKey(), ""}
	for name, tt := range map[string]struct {
		text string
		want []Listed
	}{
		"nothing":       {"", nil},
		"comments":      {"# who may join\n\n  # nobody yet\n", nil},
		"lines":         {"# who\n" + z85S + "  the server \r\n\n" + z85C, []Listed{server, client}},
		"a certificate": {string(named.AppendPublic(nil)), []Listed{server}},
		"a tab":         {z85S + "\tthe server\n", []Listed{server}},
		"quotes":        {"'" + z85S + "' the server\n\"" + z85C + "\"", []Listed{server, client}},
		"Notepad":       {"\ufeff# who\r\n" + z85S + " the server\r\n", []Listed{server}},
		"PowerShell":    {"\xff\xfe" + strings.Join(strings.Split(z85C+"\r\n", ""), "\x00") + "\x00", []Listed{client}},
		"round":         {server.String() + "\n" + client.String() + "\n", []Listed{server, client}},
	} {
		got, err := ParseKeys([]byte(tt.text))
		if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
	for name, text := range map[string]string{
		"no key":              "hello",
		"a short key":         z85S[:39],
		"two keys in one":     z85S + z85C,
		"a broken cert":       "metadata\ncurve\n    public-key = \"x\"\n",
		"not UTF-8":           z85S + " \xff\n",
		"more keys than ever": strings.Repeat(z85S+"\n", maxListed+1),
	} {
		if got, err := ParseKeys([]byte(text)); !errors.Is(err, ErrKey) && !errors.Is(err, ErrCert) {
			t.Errorf("%s: %d keys, %v", name, len(got), err)
		}
	}
}

func TestNoKeyLooksLikeAComment(t *testing.T) {
	if k, err := ParseKey("#" + strings.Repeat("0", keyChars-1)); !errors.Is(err, ErrZ85) {
		t.Errorf("%v, %v", k, err)
	}
}

func TestLoadKeysFromFilesAndDirectories(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("list", z85S+" the server\n")
	if err := vectorClient.Save(filepath.Join(dir, "client")); err != nil {
		t.Fatal(err)
	}
	for _, leftover := range []string{
		".hidden", ".DS_Store", ".list.swp", "list~", "list.bak", "#list#", "Thumbs.db", "desktop.ini",
	} {
		write(leftover, "nonsense")
	}
	if err := os.Mkdir(filepath.Join(dir, "folder"), 0o700); err != nil {
		t.Fatal(err)
	}
	want := []Listed{{vectorClient.PublicKey(), "client"}, {vectorServer.PublicKey(), "the server"}}
	if got, err := LoadKeys(dir); err != nil || !slices.Equal(got, want) {
		t.Errorf("folder: %v, %v", got, err)
	}
	if got, err := LoadKeys(filepath.Join(dir, "list")); err != nil || !slices.Equal(got, want[1:]) {
		t.Errorf("file: %v, %v", got, err)
	}
	write("wrong", "nonsense")
	if got, err := LoadKeys(dir); !errors.Is(err, ErrKey) || !strings.Contains(err.Error(), "wrong") {
		t.Errorf("a file that is no list: %v, %v", got, err)
	}
	if _, err := LoadKeys(filepath.Join(dir, "none")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}

func TestWorldWritableListsAreRefused(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("modes mean nothing here")
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "list")
	if err := os.WriteFile(file, []byte(z85S+"\n"), 0o664); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{file, dir} {
		if _, err := LoadKeys(path); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
	for open, paths := range map[string][]string{file: {file, dir}, dir: {dir}} {
		info, err := os.Stat(open)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(open, info.Mode().Perm()|0o002); err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			if _, err := LoadKeys(path); !errors.Is(err, ErrKey) || !strings.Contains(err.Error(), "chmod o-w "+open) {
				t.Errorf("%s with open %s: %v", path, open, err)
			}
		}
		if err := os.Chmod(open, info.Mode().Perm()); err != nil {
			t.Fatal(err)
		}
	}
}

func FuzzKeys(f *testing.F) {
	f.Add([]byte(z85S + " the server\n# c\n" + z85C))
	f.Add(vectorClient.AppendPublic(nil))
	f.Fuzz(func(t *testing.T, text []byte) {
		list, err := ParseKeys(text)
		if err != nil {
			if !errors.Is(err, ErrKey) && !errors.Is(err, ErrCert) {
				t.Errorf("%v is neither ErrKey nor ErrCert", err)
			}
			return
		}
		for _, l := range list {
			again, err := ParseKeys([]byte(l.String()))
			if err != nil || len(again) != 1 || again[0].Key != l.Key {
				t.Errorf("%q became %v, %v", l, again, err)
			}
		}
	})
}

func TestAListedKeyMayStartLikeACertificate(t *testing.T) {
	line := sectionCurve + vectorServer.PublicKey().String()[len(sectionCurve):] + " ann"
	list, err := ParseKeys([]byte(line + "\n"))
	if err != nil {
		t.Fatal(err)
	}
	if len(list) != 1 || list[0].String() != line {
		t.Errorf("got %v, want %s", list, line)
	}
}
