package content_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyAFailedFileMakesRoomForAnotherVersion(t *testing.T) {
	const size = 600 << 10 // the disk holds one such file
	for name, test := range map[string]struct {
		hasSucceeded, isModified, isRejected bool
		nextSize                             int
		want                                 content.Kind
	}{
		"failed":    {nextSize: size, want: content.Delivered},
		"installed": {hasSucceeded: true, nextSize: size, want: content.Failed},
		"modified":  {isModified: true, nextSize: size, want: content.Failed},
		"outdated":  {isRejected: true, nextSize: size + 1, want: content.Failed},
		"too large": {nextSize: 2 * size, want: content.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := syscall.Mount("content", dir, "tmpfs", 0, "size=1m"); err != nil {
				t.Skip("cannot mount a tmpfs:", err)
			}
			t.Cleanup(func() { check.NoError(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
			m := &mesh{t: t}
			m.node("hub")
			gated := content.Options{Inbox: dir, Overwrite: true}
			hooks.Of(&gated).HasGate = true
			alice, bob := m.attach(m.node("alice"), content.Options{}), m.attach(m.node("bob"), gated)
			first, next := random(t, size, 1), random(t, test.nextSize, 2)
			nextDigest := fmt.Sprintf("%x", sha256.Sum256([]byte(next)))
			admit := func(_ context.Context, a *hooks.Arrival) error {
				if test.isRejected && a.File.SHA256 == nextDigest {
					return filemq.ErrDeclined
				}
				return nil
			}
			hooks.Of(bob.Content).Inbox.SetGate(hooks.Gate{Admit: admit, Outcome: func(hooks.File) (bool, bool) { return test.hasSucceeded, !test.hasSucceeded }})
			check.NoError(t, alice.Publish(file(t, first), "fw"))
			bob.until(content.Delivered, "fw")
			if test.isModified {
				first += "edit"
				check.NoError(t, os.WriteFile(filepath.Join(dir, "fw"), []byte(first), 0o666))
			}
			check.NoError(t, alice.Publish(file(t, next), "fw"))
			bob.until(test.want, "fw")
			if test.want == content.Delivered {
				bob.has("fw", next)
			} else {
				bob.has("fw", first)
			}
		})
	}
}
