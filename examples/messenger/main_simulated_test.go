//go:build long

package main

import (
	"context"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A user runs the messenger on a simulated host.
type user struct {
	*zyretest.Host
	t     *testing.T
	lines chan string

	mu    sync.Mutex
	shown strings.Builder // since the last start
}

func addUser(t *testing.T, lan *zyretest.LAN, name string) *user {
	u := &user{t: t, lines: make(chan string)}
	u.Host = lan.Host(name, func(ctx context.Context, dir string) error {
		in, keys := io.Pipe()
		go u.forward(ctx, keys)
		return run(ctx, name, dir, in, log.New(u, "", 0))
	})
	return u
}

func (u *user) forward(ctx context.Context, keys io.WriteCloser) {
	defer keys.Close()
	for {
		select {
		case line := <-u.lines:
			io.WriteString(keys, line+"\n")
		case <-ctx.Done():
			return
		}
	}
}

func (u *user) Write(b []byte) (int, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.shown.Write(b)
}

func (u *user) stop() {
	u.Stop()
	u.shown.Reset()
}

func (u *user) wants(text string) {
	u.t.Helper()
	zyretest.Wait(u.t, func() bool {
		u.mu.Lock()
		defer u.mu.Unlock()
		return strings.Contains(u.shown.String(), text)
	}, "%s was not shown %q", u.Host, text)
}

func TestHistoryPrivateMessagesAndFiles(t *testing.T) {
	menu := filepath.Join(t.TempDir(), "menu.txt")
	if err := os.WriteFile(menu, []byte("scones"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann")
		ann.lines <- ""
		ann.lines <- "tea at four"
		bob := addUser(t, lan, "bob")
		bob.wants(`CHAT ann: "tea at four"`)
		ann.wants("bob (online: true)")
		bob.stop()
		ann.wants("bob (online: false)")
		ann.lines <- "/with bob"
		ann.lines <- "/file " + menu
		ann.wants(`[bob] ann: offers "menu.txt" (6 B) waiting`)

		ann.Stop()
		if shown := ann.shown.String(); strings.Contains(shown, "empty") {
			t.Errorf("an empty line was not ignored:\n%s", shown)
		}
		ann.shown.Reset()
		ann.Start()
		ann.wants(`CHAT ann: "tea at four"`)
		ann.lines <- "/people"
		ann.wants("bob (online: false)")
		bob.Start()
		ann.wants("(6 B) delivered")
		bob.lines <- "/with ann"
		bob.lines <- "/get menu.txt"
		bob.lines <- "/get menu.txt"
		bob.wants("exists")
		if got, err := os.ReadFile("menu.txt"); string(got) != "scones" {
			t.Errorf("got the file %q, %v", got, err)
		}
	})
}
