package letters_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
)

// A box that is open only briefly still records the peers that it has seen.
func TestNamesFromABriefConnectionAreSaved(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	for range 5 {
		bob := newPerson(t, "bob", ann.node)
		bob.goes()
		if id, ok, err := letters.Find(bob.path, "ann"); err != nil || !ok || id != ann.id {
			t.Errorf("ann is %v, %v, %v", id, ok, err)
		}
		bob.comes(ann.node)
	}
}

// A box that was opened through one path is also in use through any link to it.
func TestALinkToABoxIsTheSameBox(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	link := filepath.Join(t.TempDir(), "link.db")
	if err := os.Symlink(ann.path, link); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	if busy, err := letters.InUse(link); err != nil || !busy {
		t.Errorf("in use: %v, %v", busy, err)
	}
}

// A box that is moved accepts no more letters, and keeps all that it has accepted.
func TestABoxThatIsMoved(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	letter := letters.Letter{To: zyre.ID{1}, Body: []byte("before the move")}
	ann.posts(letter)
	moved := filepath.Join(t.TempDir(), "moved.db")
	if err := os.Rename(ann.path, moved); err != nil {
		t.Skip("this system moves no open file: ", err)
	}
	if _, err := ann.box.Post(t.Context(), letter); err == nil || !strings.Contains(err.Error(), "move it back") {
		t.Errorf("Post: %v", err)
	}
	if data, err := os.ReadFile(moved); err != nil || !bytes.Contains(data, letter.Body) {
		t.Errorf("the moved file lacks the letter: %v", err)
	}
	if err := os.Rename(moved, ann.path); err != nil {
		t.Fatal(err)
	}
	ann.posts(letter)
}
