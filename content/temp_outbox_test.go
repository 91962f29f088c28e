package content_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// A node without an outbox uses a temporary directory. The next start removes the directories of
// killed processes, and keeps new ones and those in use.
func TestDirectoriesOfKilledProcessesAreRemoved(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp) // for Windows
	long := time.Now().Add(-time.Hour)
	groupDir := func(name string) string {
		dir := filepath.Join(temp, "zyre-outbox-"+name)
		if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "file"), []byte("x"), 0o600)); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	killed, lives, young := groupDir("killed"), groupDir("lives"), groupDir("young")
	store, err := filestore.Open(filestore.Config{Dir: lives})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	again, err := filestore.Open(filestore.Config{Dir: lives})
	locks := err != nil // without locks, owners can't be checked
	if !locks {
		defer again.Close()
	}
	for _, dir := range []string{killed, lives} {
		if err := os.Chtimes(dir, long, long); err != nil {
			t.Fatal(err)
		}
	}
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	if made, err := filepath.Glob(filepath.Join(temp, "zyre-outbox-*")); err != nil || len(made) != 3 {
		t.Errorf("a node that publishes nothing has a folder: %v, %v", made, err)
	}
	alice.must(alice.Publish(file(t, "x"), "x"))
	for dir, stays := range map[string]bool{killed: !locks, lives: true, young: true} {
		if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) == stays {
			t.Errorf("%s: %v", dir, err)
		}
	}
}

// The removal fails if a starting program has taken the directory for that of a killed one.
func TestCloseSucceedsIfTheTemporaryDirectoryRemains(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp) // for Windows
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	alice.must(alice.Publish(file(t, "x"), "x"))
	content.BreakTempOutbox(alice.Content)
	alice.must(alice.Close(t.Context()))
	if left, _ := filepath.Glob(filepath.Join(temp, "zyre-outbox-*")); len(left) != 1 {
		t.Errorf("the directories are %v, want one", left)
	}
}

func TestPublishingWithoutATemporaryDirectory(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	bob := m.attach(m.node("bob"), content.Options{})
	linked := file(t, "on disk")
	none := filepath.Join(t.TempDir(), "none")
	t.Setenv("TMPDIR", none)
	t.Setenv("TMP", none) // for Windows

	alice.must(alice.Publish(linked, "linked"))
	bob.until(content.Delivered, "linked")
	bob.has("linked", "on disk")
	large := strings.Repeat("in pieces ", 500_000)
	for _, text := range []string{"in memory", large} {
		alice.must(alice.PublishReader(strings.NewReader(text), "copy"))
		bob.until(content.Delivered, "copy")
		bob.has("copy", text)
	}
	for _, name := range []string{"copy", "linked"} {
		alice.must(alice.Retract(name))
		bob.until(content.Retracted, name)
	}
}
