//go:build unix

package content_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

// archiving returns the options of a node that accepts trees, and publishes any link without checking it.
func archiving(inbox string) content.Options {
	opt := content.Options{Inbox: inbox}
	*hooks.Of(&opt) = hooks.ContentOptions{Archive: true, Preserve: true, KeepsLink: func(string, string) bool { return true }}
	return opt
}

func (s *station) publishLink(name, target string) {
	path := filepath.Join(s.t.TempDir(), "link")
	hosttest.Symlink(s.t, target, path)
	s.must(s.Publish(path, name))
}

func TestAReceiverChecksEachLink(t *testing.T) {
	m, r := newRoster(t, "gateway publish app/public/*\ngateway publish top\ngateway publish */*x\n"+meshtest.Owner+" publish *")
	owner := m.member(r.Config(meshtest.Owner), archiving(""))
	gw := m.member(r.Config("gw"), archiving(""))
	hosttest.WriteFile(t, owner.path("app/private"), "mine")
	for target, reason := range map[string]string{
		"/etc": "outside", "../../other": "outside", "self/../private": "outside", "../private": "its target", "..": "its target",
	} {
		gw.publishLink("app/public/link", target)
		owner.wantRefusal("app/public/link", reason)
		gw.wantRefusal("app/public/link", reason)
	}
	gw.publishLink("top", "app")
	owner.wantRefusal("top", "inside a directory")
	owner.publishLink("system/etc", "/etc")
	gw.until(content.Delivered, "system/etc")
	gw.publishLink("app/public/self", ".")
	owner.until(content.Delivered, "app/public/self")
	check.Equal(t, "the tree", hosttest.Tree(t, owner.path("app")), "private=mine public/self->.")
}

func TestOnlyTheCreatorOfATreeAddsHiddenNamesAndLinks(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t, secret: "a passphrase for the test"}
	nas := m.attach(m.node("nas"), content.Options{})
	ann, eve := m.attach(m.node("ann"), archiving("")), m.attach(m.node("eve"), archiving(""))
	hosttest.WriteFile(t, nas.path("users/notes"), "mine")
	ann.send(nas, "old/f", "x", content.Delivered)
	eve.send(nas, "users/f", "x", content.Delivered)
	nas.close()
	nas = m.attach(nas.node, archiving(nas.inbox))

	wantRefusals := func(from *station, top string) {
		from.must(from.Publish(file(t, "hook"), top+"/.git/hook"))
		nas.wantRefusal(top+"/.git/hook", "has not created")
		from.publishLink(top+"/link", "f")
		nas.wantRefusal(top+"/link", "has not created")
	}
	for _, top := range []string{"old", "new"} {
		ann.send(nas, top+"/.env", "x", content.Delivered)
		wantRefusals(eve, top)
	}
	wantRefusals(eve, "users")
	hook := file(t, "#!/bin/sh")
	hosttest.Chmod(t, hook, 0o700)
	hosttest.Mkdir(t, nas.path("empty"), 0o700)
	for _, name := range []string{"new/hook", "empty/hook", "eves/hook"} {
		eve.must(eve.Publish(hook, name))
		nas.until(content.Delivered, name)
	}
	nas.must(nas.Take(t.Context(), eve.node.ID(), []byte(`{"dirs":[{"name":"new/dir","modes":"700/"}]}`)))
	check.Equal(t, "another sender's directory", hosttest.Mode(nas.path("new/dir")), "drwx------")
	hosttest.WantModes(t, nas.inbox, map[string]string{"new/hook": "-rw-------", "empty/hook": "-rwx------", "eves/hook": "-rwx------"})
	nas.close()
	nas = m.attach(nas.node, archiving(nas.inbox))
	wantRefusals(eve, "empty")
	eve.close()

	nas.must(os.Rename(nas.path("new"), nas.path("moved")))
	hosttest.WriteFile(t, nas.path("new/notes"), "mine")
	wantRefusals(ann, "new")
	for _, name := range []string{".profile", ".ssh/config", "old/.Senders"} {
		offer := fmt.Appendf(nil, `{"file":%q,"size":1,"sha256":"%064d","port":1}`, name, 1)
		check.Equal(t, name+" is refused", errors.Is(nas.Take(t.Context(), ann.node.ID(), offer), content.ErrNotTaken), true)
		check.Equal(t, name+" is not published", ann.Publish(file(t, "x"), name) != nil, true)
	}
}

func TestAFileIsNotExecutableInATreeThatAppearsDuringItsCommit(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := &mesh{t: t, secret: "a passphrase for the test"}
	gated := archiving("")
	hooks.Of(&gated).HasGate = true
	nas := m.attach(m.node("nas"), gated)
	ann, eve := m.attach(m.node("ann"), archiving("")), m.attach(m.node("eve"), archiving(""))
	committing, noteCommit := context.WithCancel(t.Context())
	created, noteCreation := context.WithCancel(t.Context())
	hooks.Of(nas.Content).Inbox.SetGate(hooks.Gate{Admit: func(_ context.Context, a *hooks.Arrival) error {
		if a.IsCommit && a.PeerName == "eve" {
			noteCommit()
			<-created.Done()
		}
		return nil
	}, Outcome: func(hooks.File) (bool, bool) { return false, false }})

	hook := file(t, "#!/bin/sh")
	hosttest.Chmod(t, hook, 0o700)
	eve.must(eve.Publish(hook, "app/hook"))
	<-committing.Done()
	ann.send(nas, "app/f", "x", content.Delivered)
	noteCreation()
	nas.until(content.Delivered, "app/hook")
	check.Equal(t, "the mode", hosttest.Mode(nas.path("app/hook")), "-rw-------")
}
