package content_test

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

// Earlier releases flushed the results of a roll-out, but not the receipts.
func TestAnInboxThatLostItsReceiptsInAPowerCut(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		secret, receipts string
		overwrite        bool
		event            content.Kind
		text             string
	}{
		"empty":                {"", "", false, content.Delivered, "v2"},
		"zeros":                {"", strings.Repeat("\x00", 100), false, content.Delivered, "v2"},
		"secure":               {"a passphrase", "", false, content.Failed, "v1"},
		"secure and overwrite": {"a passphrase", "", true, content.Delivered, "v2"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.secret != "" && c.overwrite {
				long.Only(t)
			}
			t.Parallel()
			inbox := t.TempDir()
			results := fmt.Sprintf(`{"file":"firmware","state":"ok","sha256":"%x"}`+"\n", sha256.Sum256([]byte("v1")))
			for name, text := range map[string]string{"firmware": "v1", "mine": "v1", ".senders": c.receipts, ".results-1": results} {
				hosttest.WriteFile(t, filepath.Join(inbox, name), text)
			}
			m := &mesh{t: t, secret: c.secret}
			lamp := m.attach(m.node("lamp"), content.Options{Inbox: inbox, Overwrite: c.overwrite})
			office := m.attach(m.node("office"), content.Options{})
			office.must(office.Publish(file(t, "v2"), "firmware"))
			lamp.until(c.event, "firmware")
			lamp.has("firmware", c.text)
			office.must(office.Publish(file(t, "v2"), "mine"))
			lamp.until(content.Failed, "mine")
			lamp.has("mine", "v1")
		})
	}
}

// reopened returns an inbox with files that an earlier process has received, and may not have flushed.
func reopened(t *testing.T, m *mesh, opt content.Options, names ...string) *station {
	t.Helper()
	opt.Inbox = t.TempDir()
	first := m.attach(m.node("first"), opt)
	for _, name := range names {
		check.NoError(t, deliver(t, content.InboxOf(first.Content, zyre.Peer{Name: "office"}), name, "v1"))
	}
	first.close()
	lamp := m.attach(m.node("lamp"), opt)
	check.NoError(t, content.StoreOfInbox(lamp.Content).Settle(t.Context()))
	for _, name := range names {
		check.Equal(t, name+" is flushed at the start", content.IsFlushed(lamp.Content, name), false)
	}
	return lamp
}

// A file is visible a moment before its name would survive a power cut.
func TestTheInboxAwaitsTheFlushBeforeItConfirmsAPresentFile(t *testing.T) {
	lamp := reopened(t, &mesh{t: t}, content.Options{}, "a/listed", "b/announced")
	office := zyre.Peer{Name: "office"}
	check.Equal(t, "the listed files", len(check.Must(content.InboxForOffer(lamp.Content, office, "a/listed").Snapshot(t.Context())).Entries), 1)
	check.Equal(t, "Snapshot has flushed the file", content.IsFlushed(lamp.Content, "a/listed"), true)

	entry := filemq.Entry{Path: "b/announced", Size: 2, SHA256: sha256.Sum256([]byte("v1"))}
	check.Equal(t, "the other file is flushed", content.IsFlushed(lamp.Content, entry.Path), false)
	defer check.Must(content.InboxOf(lamp.Content, office).Create(t.Context(), entry)).Close()
	check.Equal(t, "Create has flushed the file", content.IsFlushed(lamp.Content, entry.Path), true)
}

func TestEmptyDirectoriesAreFlushedBeforeTheyAreConfirmed(t *testing.T) {
	m := &mesh{t: t}
	var opt content.Options
	hooks.Of(&opt).Preserve = true
	lamp := reopened(t, m, opt, "a/f", "b/f")
	office := m.attach(m.node("office"), content.Options{Unlisted: true})
	check.Eventually(t, "office is connected", func() bool { _, ok := lamp.node.Peer(office.node.ID()); return ok })
	check.Equal(t, "a is flushed at the start", content.IsFlushed(lamp.Content, "a/"), false)
	offer := `{"dirs":[{"name":"a/new","modes":"755/700/"},{"name":"b/new","modes":"755/700/"}]}`
	check.NoError(t, lamp.Take(t.Context(), office.node.ID(), []byte(offer)))
	for _, name := range []string{"a/", "a/new/", "b/", "b/new/"} {
		check.Equal(t, name+" is flushed", content.IsFlushed(lamp.Content, name), true)
	}
}
