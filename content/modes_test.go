//go:build unix

package content_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

func TestEmptyDirectoriesObeyTheRulesAndFrom(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	opt := content.Options{}
	hooks.Of(&opt).Preserve = true
	owner := m.member(r.Config(meshtest.Owner), opt)
	opt.From = []string{"gw2"}
	selective := m.member(r.Config("gw"), opt)
	s1 := m.member(r.Unchecked("s1"), content.Options{})
	hooks.Of(s1.Content).PublishDirs([]string{""}, []hooks.Dir{
		{Name: "firmware/empty", Info: privateDir(t), IsEmpty: true},
		{Name: "logs/s1/empty", Info: privateDir(t), IsEmpty: true},
	})
	s1.must(s1.Publish(file(t, "fine"), "logs/s1/a"))
	owner.wantRefusal("firmware/empty", `s1 may not publish "firmware/empty"`)
	owner.until(content.Delivered, "logs/s1/a")
	owner.lacks("firmware")
	hosttest.AwaitMode(t, filepath.Join(owner.inbox, "logs", "s1", "empty"), "drwx------")
	selective.lacks("logs")

	// The sender can replace its empty directory with a file.
	s1.must(s1.Publish(file(t, "now a file"), "logs/s1/empty"))
	owner.until(content.Delivered, "logs/s1/empty")
}

func TestAnOfferWithManyEmptyDirectoriesStaysWithinItsLimit(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	owner := m.member(r.Config(meshtest.Owner), content.Options{})
	gw := m.member(r.Config("gw"), content.Options{Unlisted: true})
	var dirs []hooks.Dir
	info := privateDir(t)
	for i := range 5000 {
		dirs = append(dirs, hooks.Dir{Name: fmt.Sprint("firmware/", i), Info: info, IsEmpty: true})
	}
	hooks.Of(gw.Content).PublishDirs([]string{""}, dirs)
	gw.must(gw.offerTo(owner, "firmware/a"))
	offers, err := hooks.Of(gw.Content).OfferWithDirs(t.Context(), "firmware/a")
	gw.must(err)
	offer := offers[0]
	guard := hooks.Guard(gw.node)
	isAllowed := access.AllowsService(guard.Policy(), guard.Self().Key, access.Call, content.OfferService, offer)
	if !isAllowed || !strings.Contains(string(offer), `"firmware/1000"`) {
		t.Errorf("the offer has %d bytes; allowed by the rules: %v", len(offer), isAllowed)
	}
	gw.must(owner.Take(t.Context(), gw.node.ID(), offer))
	flood := strings.Replace(string(offer), `"dirs":[`, `"dirs":[`+strings.Repeat("{},", 100_000), 1)
	if err := owner.Take(t.Context(), gw.node.ID(), []byte(flood)); !errors.Is(err, content.ErrNotTaken) {
		t.Errorf("an offer of %d bytes: %v", len(flood), err)
	}
}

func TestAnOutboxSendsTheModesOfItsDirectories(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	opt := content.Options{}
	hooks.Of(&opt).Preserve = true
	owner := m.member(r.Config(meshtest.Owner), opt)
	outbox := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(outbox, "firmware", "private", "a"), "secret")
	hosttest.Chmod(t, filepath.Join(outbox, "firmware"), 0o711)
	m.member(r.Config("gw"), content.Options{Outbox: outbox, Quiet: -1})
	owner.until(content.Delivered, "firmware/private/a")
	hosttest.WantModes(t, owner.inbox, map[string]string{"firmware/private": "drwx------"})
	hosttest.Chmod(t, filepath.Join(outbox, "firmware"), 0o700)
	hosttest.AwaitMode(t, filepath.Join(owner.inbox, "firmware"), "drwx------")
}

// privateDir describes a directory with the mode 700.
func privateDir(t *testing.T) fs.FileInfo {
	dir := t.TempDir()
	hosttest.Chmod(t, dir, 0o700)
	return check.Must(os.Stat(dir))
}

func TestOnlyTheModeOfAnOriginalLimitsItsCopy(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	owner := m.member(r.Config(meshtest.Owner), content.Options{})
	gw := m.member(r.Config("gw"), content.Options{})
	private := file(t, "x")
	hosttest.Chmod(t, private, 0o600)
	for name, publish := range map[string]func(name string) error{
		"original": func(name string) error { return gw.Publish(private, name) },
		"stored":   func(name string) error { return hooks.Of(gw.Content).PublishInPlace("", private, name) },
		"read":     func(name string) error { return gw.PublishReader(strings.NewReader("x"), name) },
	} {
		gw.must(publish("firmware/" + name))
		owner.until(content.Delivered, "firmware/"+name)
	}
	path := filepath.Join(t.TempDir(), "usual")
	check.NoError(t, os.WriteFile(path, nil, 0o666))
	usual := hosttest.Mode(path)
	hosttest.WantModes(t, filepath.Join(owner.inbox, "firmware"), map[string]string{"original": "-rw-------", "stored": usual, "read": usual})
}
