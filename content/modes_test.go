//go:build unix

package content_test

import (
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/rostertest"
	"github.com/zyremesh/go-zyre/internal/testing/testfiles"
)

func TestEmptyDirectoriesObeyTheRulesAndFrom(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	opt := content.Options{}
	hooks.Of(&opt).Preserve = true
	owner := m.member(r.Config(rostertest.Owner), opt)
	opt.From = []string{"gw2"}
	selective := m.member(r.Config("gw"), opt)
	s1 := m.member(r.Unchecked("s1"), content.Options{})
	hooks.Of(s1.Content).PublishDirs([]string{""}, []hooks.Dir{
		{Name: "firmware/empty", Mode: 0o700, IsEmpty: true},
		{Name: "logs/s1/empty", Mode: 0o700, IsEmpty: true},
	})
	s1.must(s1.Publish(file(t, "fine"), "logs/s1/a"))
	owner.wantRefusal("firmware/empty", `s1 may not publish "firmware/empty"`)
	owner.until(content.Delivered, "logs/s1/a")
	owner.lacks("firmware")
	testfiles.AwaitMode(t, filepath.Join(owner.inbox, "logs", "s1", "empty"), "drwx------")
	selective.lacks("logs")

	// The sender can replace its empty directory with a file.
	s1.must(s1.Publish(file(t, "now a file"), "logs/s1/empty"))
	owner.until(content.Delivered, "logs/s1/empty")
}
