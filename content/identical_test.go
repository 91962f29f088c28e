package content_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

func TestAnIdenticalFileCountsAsDeliveredAndKeepsItsOwner(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := &mesh{t: t, secret: "a secret of the identical files"}
	bob := m.attach(m.node("bob"), content.Options{})
	ann := m.attach(m.node("ann"), content.Options{})
	cat := m.attach(m.node("cat"), content.Options{})
	for name, text := range map[string]string{"small": "x", "large": strings.Repeat("x", 4<<20)} {
		ann.must(ann.Publish(file(t, text), name))
		bob.until(content.Delivered, name)
		cat.must(cat.Publish(file(t, text), name))
		check.Equal(t, "the second sender", bob.until(content.Delivered, name).Name, "cat")
		cat.must(cat.Retract(name))
		bob.until(content.Failed, name)
		ann.must(ann.Publish(file(t, "update"), name))
		bob.until(content.Delivered, name)
		bob.has(name, "update")
	}
}

func TestOnlyASenderThatMayPublishANameCanConfirmItsContent(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	open := m.member(r.Config(meshtest.Owner), content.Options{})
	asking := m.member(r.Config("gw2"), content.Options{Ask: func(context.Context, content.Event) bool { return false }})
	gw := m.member(r.Config("gw"), content.Options{Unlisted: true})
	for _, c := range []struct {
		at   *station
		name string
		want bool
	}{
		{open, "firmware/a", true},
		{open, "firmware/.hidden", false},
		{open, "private", false},
		{asking, "firmware/a", false},
	} {
		hosttest.WriteFile(t, filepath.Join(c.at.inbox, c.name), "secret")
		check.Eventually(t, "gw is connected", func() bool { _, ok := c.at.node.Peer(gw.node.ID()); return ok })
		guess := func(text string) (bool, error) {
			f := hooks.File{Name: c.name, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(text)))}
			return hooks.Of(c.at.Content).Inbox.Has(t.Context(), gw.node.ID(), f, nil)
		}
		right, rightErr := guess("secret")
		_, wrongErr := guess("wrong")
		check.Equal(t, c.name+" is confirmed", right, c.want)
		check.Equal(t, c.name+" has one answer for both guesses", fmt.Sprint(rightErr) == fmt.Sprint(wrongErr), !c.want)
	}
}

// In a sticky directory, that user could otherwise change the file while its command runs.
func TestAnotherUsersFileInAStickyInboxIsNotConfirmed(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	bob := m.attach(m.node("bob"), content.Options{})
	ann := m.attach(m.node("ann"), content.Options{Unlisted: true})
	path := filepath.Join(bob.inbox, "image")
	hosttest.WriteFile(t, path, "public")
	if err := os.Chown(path, 4711, 4711); err != nil {
		t.Skip("cannot change the owner of a file:", err)
	}
	check.Eventually(t, "ann is connected", func() bool { _, ok := bob.node.Peer(ann.node.ID()); return ok })
	image := hooks.File{Name: "image", SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("public")))}
	for _, sticky := range []fs.FileMode{fs.ModeSticky, 0} {
		hosttest.Chmod(t, bob.inbox, 0o777|sticky)
		has, _ := hooks.Of(bob.Content).Inbox.Has(t.Context(), ann.node.ID(), image, nil)
		check.Equal(t, "it is confirmed in a directory with "+sticky.String(), has, sticky == 0)
	}
}

func TestDirectoriesAreCheckedAgainstTheRulesFirst(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	var opt content.Options
	hooks.Of(&opt).Preserve = true
	device := m.member(r.Config(meshtest.Owner), opt)
	gw := m.member(r.Config("gw"), content.Options{Unlisted: true})
	check.Eventually(t, "gw is connected", func() bool { _, ok := device.node.Peer(gw.node.ID()); return ok })
	offer := func(name string) error {
		return device.Take(t.Context(), gw.node.ID(), fmt.Appendf(nil, `{"dirs":[{"name":%q,"modes":"700/"}]}`, name))
	}
	hosttest.Mkdir(t, filepath.Join(device.inbox, "present"), 0o755)
	check.NoError(t, offer("firmware/empty"))
	for _, name := range []string{"present", "absent"} {
		check.Equal(t, name+" is denied", errors.Is(offer(name), access.ErrDenied), true)
	}
	if err := os.Rename(device.inbox, filepath.Join(t.TempDir(), "moved")); err != nil {
		t.Skip("cannot move an open directory:", err)
	}
	check.Equal(t, "a publisher learns of the move", errors.Is(offer("firmware/empty"), dirstore.ErrMoved), true)
	check.Equal(t, "another member learns the path", strings.Contains(offer("absent").Error(), device.inbox), false)
}
