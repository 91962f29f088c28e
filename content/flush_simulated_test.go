package content_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// flushHost starts a host, and returns as soon as it has attached. Only "sender" has no inbox.
func flushHost(lan *zyretest.LAN, name string, opt content.Options, groups ...string) *simulatedHost {
	h, attached := new(simulatedHost), make(chan struct{})
	h.Host = lan.Host(name, func(ctx context.Context, dir string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Name: name, Discard: true, Groups: groups}))
		defer node.Shutdown(ctx)
		h.inbox = dir
		if name != "sender" {
			opt.Inbox = dir
		}
		h.files = check.Must(content.Attach(node, opt))
		close(attached)
		<-ctx.Done()
		return nil
	})
	<-attached
	return h
}

func (h *simulatedHost) publishNoise(t *testing.T, group, name string, size int) (path string) {
	path = filepath.Join(h.inbox, name)
	hosttest.WriteFile(t, path, string(noise(1, size)))
	check.NoError(t, h.files.PublishTo(group, path, name))
	return path
}

func (h *simulatedHost) wantSize(t *testing.T, name string, size int) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(h.inbox, name))
	check.NoError(t, err)
	check.Equal(t, "the size of "+name, len(data), size)
}

func wantUnconfirmed(t *testing.T, err error, text string) {
	t.Helper()
	if !errors.Is(err, zyre.ErrUnconfirmed) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want ErrUnconfirmed with %q", err, text)
	}
}

func TestFlushWaitsForDiscoveryAndSlowReceivers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		flushHost(lan, "ann", content.Options{})
		flushHost(lan, "picky", content.Options{From: []string{"other"}})
		flushHost(lan, "asks", content.Options{Ask: func(context.Context, content.Event) bool { return false }})
		bob := flushHost(lan, "bob", content.Options{}, "G")
		sender := flushHost(lan, "sender", content.Options{})
		lan.SetLink(sender.Host, bob.Host, zyretest.Link{Delay: 200 * time.Millisecond, Rate: 8000})
		check.NoError(t, sender.files.Flush(t.Context()))
		path := sender.publishNoise(t, "", "slow", 1<<20)
		sender.publishNoise(t, "G", "plan", 10)
		check.NoError(t, sender.files.Flush(t.Context()))
		bob.wantSize(t, "slow", 1<<20)
		bob.wantSize(t, "@G/plan", 10)

		hosttest.WriteFile(t, path, "new")
		check.NoError(t, sender.files.Flush(t.Context()))
		bob.wantSize(t, "slow", 3)
		check.NoError(t, sender.files.Close(t.Context()))
		check.Equal(t, "after Close", sender.files.Flush(t.Context()), content.ErrClosed)
	})
}

func TestFlushCoversNewFilesInTheOutbox(t *testing.T) {
	outbox := t.TempDir()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := flushHost(lan, "ann", content.Options{})
		sender := flushHost(lan, "sender", content.Options{Outbox: outbox})
		check.NoError(t, sender.files.Flush(t.Context()))
		hosttest.WriteFile(t, filepath.Join(outbox, "f"), "new")
		check.NoError(t, sender.files.Flush(t.Context()))
		ann.wantSize(t, "f", 3)

		ann.Stop()
		hosttest.WriteFile(t, filepath.Join(outbox, "g"), "unsent")
		time.AfterFunc(1500*time.Millisecond, func() { check.NoError(t, os.Remove(filepath.Join(outbox, "g"))) })
		wantUnconfirmed(t, sender.files.Flush(t.Context()), `"g": it was removed`)
	})
}

func TestFlushNamesEachFailure(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sender := flushHost(lan, "sender", content.Options{})
		flush := func() error { return sender.files.Flush(t.Context()) }
		sender.publishNoise(t, "", "a", 100)
		wantUnconfirmed(t, flush(), `"a" reached nobody`)

		flushHost(lan, "ann", content.Options{})
		full := flushHost(lan, "full", content.Options{Room: dirstore.Room{File: 10}})
		bob := flushHost(lan, "bob", content.Options{})
		err := flush()
		wantUnconfirmed(t, err, `"full" could not store "a"`)
		wantUnconfirmed(t, err, "no room")
		full.Stop()

		lan.SetLink(sender.Host, bob.Host, zyretest.Link{Rate: 8000})
		sender.publishNoise(t, "", "b", 1<<20)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		err = sender.files.Flush(ctx)
		wantUnconfirmed(t, err, `"bob" has not confirmed "b"`)
		check.Equal(t, "it matches the context's error", errors.Is(err, ctx.Err()), true)
		bob.PowerOff()
		wantUnconfirmed(t, flush(), `"bob" `)

		check.NoError(t, os.Remove(sender.publishNoise(t, "", "c", 10)))
		wantUnconfirmed(t, flush(), `"c": it was removed`)
		check.NoError(t, flush())
	})
}
