//go:build unix

package content_test

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestOnlyTheSenderOfAFileChangesItsModeWithAQuery(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	var opt content.Options
	hooks.Of(&opt).Preserve = true
	bob := m.attach(m.node("bob"), opt)
	ann := m.attach(m.node("ann"), content.Options{})
	cat := m.attach(m.node("cat"), content.Options{Unlisted: true})
	later := m.attach(m.node("ann"), content.Options{Unlisted: true}) // another process of the same sender
	source, copied := file(t, "x"), filepath.Join(bob.inbox, "d", "f")
	hosttest.Chmod(t, source, 0o600)
	ann.must(ann.Publish(source, "d/f"))
	bob.until(content.Delivered, "d/f")
	check.Eventually(t, "all are connected", func() bool { return len(bob.node.Peers()) == 3 })
	f := hooks.File{Name: "d/f", SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("x")))}
	dirMode := hosttest.Mode(filepath.Dir(copied))
	const executable = `{"size":1,"modes":"700"}`
	for _, c := range []struct {
		from              *station
		description, mode string
		isConfirmed       bool
	}{
		{cat, `{"size":1,"modes":"700/700"}`, "-rw-------", true},
		{ann, executable, "-rw-------", true}, // Its transfer may be newer than its query.
		{later, "", "-rw-------", true},
		{later, "null", "-rw-------", true},
		{later, `{"size":1,"modes":700}`, "-rw-------", false},
		{later, `{"size":1,"modes":"700/"}`, "-rw-------", true},
		{later, `{"size":1,"modes":"` + strings.Repeat("700/", 2000) + `700"}`, "-rw-------", true},
		{later, executable, "-rwx------", true},
	} {
		has, err := hooks.Of(bob.Content).Inbox.Has(t.Context(), c.from.node.ID(), f, []byte(c.description))
		check.Equal(t, c.description+" is confirmed", has, c.isConfirmed)
		check.Equal(t, c.description+" has an error", err != nil, !c.isConfirmed)
		check.Equal(t, "the mode after "+c.description, hosttest.Mode(copied), c.mode)
		check.Equal(t, "the directory after "+c.description, hosttest.Mode(filepath.Dir(copied)), dirMode)
	}
	check.Equal(t, "the description", string(hooks.Of(ann.Content).Describe(t.Context(), f)) != "", true)
	other := hooks.File{Name: "d/f", SHA256: fmt.Sprintf("%064d", 1)}
	check.Equal(t, "the description of another version", string(hooks.Of(ann.Content).Describe(t.Context(), other)), "")
	hosttest.Chmod(t, source, 0o400)
	check.Equal(t, "an outdated mode is described", strings.Contains(string(hooks.Of(ann.Content).Describe(t.Context(), f)), `"600`), false)
}

func TestAnOfferNeedsAWholeDigest(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	bob := m.attach(m.node("bob"), content.Options{})
	for _, digest := range []string{"", "00", strings.Repeat("0", 66), strings.Repeat("0", 64) + "xx"} {
		err := bob.Take(t.Context(), bob.node.ID(), fmt.Appendf(nil, `{"file":"f","size":1,"port":1,"sha256":%q}`, digest))
		check.Equal(t, "the result for "+digest, fmt.Sprint(err), content.ErrNotTaken.Error()+": malformed offer")
	}
}
