package content_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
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

// A file is visible a moment before its name would survive a power cut.
func TestTheInboxAwaitsTheFlushBeforeItConfirmsAPresentFile(t *testing.T) {
	m := &mesh{t: t}
	lamp := m.attach(m.node("lamp"), content.Options{})
	var waits atomic.Int32
	content.SetAwaitFlushed(lamp.Content, func(...string) error {
		waits.Add(1)
		return nil
	})
	in := content.InboxForOffer(lamp.Content, zyre.Peer{Name: "office"}, "firmware")
	entry := filemq.Entry{Path: "firmware", Size: 2, SHA256: sha256.Sum256([]byte("v1"))}
	part, err := in.Create(t.Context(), entry)
	lamp.must(err)
	defer part.Close()
	_, err = part.WriteAt([]byte("v1"), 0)
	lamp.must(err)
	_, err = part.Commit(t.Context(), entry)
	lamp.must(err)

	waits.Store(0)
	_, err = in.Snapshot(t.Context())
	lamp.must(err)
	if waits.Swap(0) == 0 {
		t.Error("Snapshot lists the offered file without waiting for the flush")
	}
	again, err := in.Create(t.Context(), entry)
	lamp.must(err)
	defer again.Close()
	if waits.Load() == 0 {
		t.Error("Create accepts the present content without waiting for the flush")
	}
}

func TestEmptyDirectoriesAreFlushedTogetherBeforeTheyAreConfirmed(t *testing.T) {
	m := &mesh{t: t}
	var opt content.Options
	hooks.Of(&opt).Preserve = true
	lamp := m.attach(m.node("lamp"), opt)
	office := m.attach(m.node("office"), content.Options{Unlisted: true})
	check.Eventually(t, "office is connected", func() bool { _, ok := lamp.node.Peer(office.node.ID()); return ok })
	var flushes [][]string
	content.SetAwaitFlushed(lamp.Content, func(names ...string) error {
		flushes = append(flushes, names)
		return syscall.EIO
	})
	err := lamp.Take(t.Context(), office.node.ID(), []byte(`{"dirs":[{"name":"a","modes":"700/"},{"name":"b","modes":"700/"}]}`))
	check.Equal(t, "the flushes", flushes, [][]string{{"a/", "b/"}})
	check.Equal(t, "the failed flush is reported", errors.Is(err, syscall.EIO), true)
}
