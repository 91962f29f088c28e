package content_test

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// deliver stores a file as a transfer would.
func deliver(t *testing.T, in filemq.Store, name, text string) error {
	t.Helper()
	entry := filemq.Entry{Path: name, Size: int64(len(text)), SHA256: sha256.Sum256([]byte(text))}
	part, err := in.Create(t.Context(), entry)
	if err != nil {
		return err
	}
	defer part.Close()
	_, err = part.WriteAt([]byte(text), 0)
	check.NoError(t, err)
	_, err = part.Commit(t.Context(), entry)
	return err
}

// Release 0.10.0 wrote the sample. Ann sent all files but anonymous, whose sender had no ledger. Bob then replaced
// forced with --force, and sent the same content for repeated and, with --force, for taken.
func TestAnInboxKeepsTheOwnersInItsRollOutRecords(t *testing.T) {
	const ann, bob = "GFWOX6UVJH5O", "PLHTRJEWK6NW"
	inbox := t.TempDir()
	check.NoError(t, os.CopyFS(inbox, os.DirFS("testdata/inbox-0.10.0")))
	m := &mesh{t: t}
	for range 2 {
		nas := m.attach(m.node("nas"), content.Options{Inbox: inbox})
		for name, want := range map[string][2]tree.Owner{
			"plain": {tree.Own, tree.Other}, "repeated": {tree.Own, tree.Other},
			"forced": {tree.Other, tree.Own}, "taken": {tree.Other, tree.Own},
			"anonymous": {tree.Yielded, tree.Yielded},
		} {
			check.Equal(t, name, [2]tree.Owner{content.OwnerOf(nas.Content, ann, name), content.OwnerOf(nas.Content, bob, name)}, want)
		}
		nas.close()
		// From now on, these records do not show the owners.
		hosttest.WriteFile(t, filepath.Join(inbox, ".publications-1"),
			`{"file":"anonymous","sha256":"73cb3858a687a8494ca3323053016282f3dad39d42cf62ca4e79dda2aac7d9ac","publication":"ONCE:1"}`+"\n")
	}
}

func TestAClaimDecidesWhoMayChangeAFile(t *testing.T) {
	m := &mesh{t: t}
	nas := m.attach(m.node("nas"), content.Options{})
	ann, bob := content.InboxForClaim(nas.Content, "ANN", false), content.InboxForClaim(nas.Content, "BOB", false)
	isRefused := func(err error) bool { return errors.Is(err, fileguard.ErrForeign) }
	check.NoError(t, deliver(t, ann, "f", "ann"))
	check.Equal(t, "replacing is refused", isRefused(deliver(t, bob, "f", "bob")), true)
	check.Equal(t, "deleting is refused", isRefused(bob.Delete(t.Context(), "f", time.Now())), true)
	check.NoError(t, deliver(t, bob, "f", "ann"))
	check.Equal(t, "the owner of an identical file", content.OwnerOf(nas.Content, "ANN", "f"), tree.Own)
	check.NoError(t, deliver(t, content.InboxForClaim(nas.Content, "BOB", true), "f", "bob"))
	check.Equal(t, "the first sender is refused", isRefused(deliver(t, ann, "f", "ann")), true)
	nas.has("f", "bob")
	check.NoError(t, bob.Delete(t.Context(), "f", time.Now()))
	nas.lacks("f")
}
