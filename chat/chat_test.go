package chat

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

func errorOf[T any](_ T, err error) error { return err }

func TestStartFailsIfDirCannotBeUsed(t *testing.T) {
	inUse := t.TempDir()
	check.Must(startAlone(t, Options{Dir: inUse}))
	newer := t.TempDir()
	os.Mkdir(filepath.Join(newer, talk.OpenMeshDir), 0o700)
	os.WriteFile(filepath.Join(newer, talk.OpenMeshDir, "profile.json"), []byte(`{"version":1000}`), 0o600)
	for _, dir := range []string{inUse, newer, newFile(t, "file", "")} {
		if _, err := startAlone(t, Options{Dir: dir}); err == nil || !strings.Contains(err.Error(), dir) {
			t.Errorf("%s: got %v, want an error that names it", dir, err)
		}
	}
}

func TestRoomsLastUntilTheyAreLeft(t *testing.T) {
	t.Parallel()
	opt := Options{Dir: t.TempDir()}
	c := check.Must(startAlone(t, opt))
	check.Equal(t, "conversations of a new chat", len(c.Conversations()), 0)
	check.Must(c.Join("TEA"))
	left := check.Must(c.Join("WORK"))
	check.Must(left.Say(t.Context(), "bye"))
	check.NoError(t, errors.Join(left.Leave(), c.Shutdown(t.Context())))
	c = check.Must(startAlone(t, opt))
	if all := c.Conversations(); len(all) != 1 || all[0].Room != "TEA" {
		t.Errorf("got %v, want only TEA", all)
	}
	wantTexts(t, check.Must(c.Join("WORK")).History("", 1), "bye")
}

func TestBadInput(t *testing.T) {
	long.Only(t)
	ctx := t.Context()
	c := check.Must(startAlone(t, Options{}))
	room := check.Must(c.Join("TEA"))
	longest := check.Must(room.Say(ctx, strings.Repeat("x", 16_000)))
	left := check.Must(c.Join("WORK"))
	left.Leave()
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	for name, test := range map[string]struct{ got, want error }{
		"negative Keep":   {errorOf(startAlone(t, Options{Keep: -1})), nil},
		"empty room":      {errorOf(c.Join("")), zyre.ErrInvalidGroup},
		"no names":        {errorOf(c.With()), nil},
		"unknown name":    {errorOf(c.With("bob")), nil},
		"empty text":      {errorOf(room.Say(ctx, "")), nil},
		"not UTF-8":       {errorOf(room.Say(ctx, "\xff")), nil},
		"long text":       {errorOf(room.Say(ctx, longest.Text+"x")), zyre.ErrTooLarge},
		"canceled":        {errorOf(room.Say(canceled, "x")), context.Canceled},
		"left room":       {errorOf(left.Say(ctx, "x")), nil},
		"missing file":    {errorOf(room.SendFile(ctx, "missing")), fs.ErrNotExist},
		"directory":       {errorOf(room.SendFile(ctx, ".")), nil},
		"no attachment":   {errorOf(c.Fetch(ctx, longest.ID)), fs.ErrNotExist},
		"unknown message": {c.Delete(ctx, "x"), fs.ErrNotExist},
	} {
		if test.got == nil || (test.want != nil && !errors.Is(test.got, test.want)) {
			t.Errorf("%s: got %v, want an error like %v", name, test.got, test.want)
		}
	}
	check.Equal(t, "messages", len(room.History("", -1)), 1)
}

func wantErrorText(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

func TestErrorsNameTheirCause(t *testing.T) {
	c := check.Must(startAlone(t, Options{}))
	wantErrorText(t, errorOf(c.With("ann")), "other than yourself")
	room := check.Must(c.Join("TEA"))
	sent := check.Must(room.Say(t.Context(), "oops"))
	room.Leave()
	wantErrorText(t, c.Delete(t.Context(), sent.ID), "join again")
	check.Must(c.Join("TEA"))
	check.Equal(t, "deleting after joining again", c.Delete(t.Context(), sent.ID), nil)
}

func TestEveryWayToStopEndsTheChat(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, stop := range map[string]func(*Chat) error{
		"Shutdown":      func(c *Chat) error { return c.Shutdown(t.Context()) },
		"Node.Shutdown": func(c *Chat) error { return c.Node().Shutdown(t.Context()) },
		"Node.Close":    func(c *Chat) error { return c.Node().Close(t.Context()) },
	} {
		opt := Options{Dir: t.TempDir()}
		c := check.Must(startAlone(t, opt))
		room := check.Must(c.Join("TEA"))
		sent := check.Must(room.Say(t.Context(), "last"))
		if err := stop(c); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		var received []Message
		var end error
		for ev, err := range c.Events(t.Context()) {
			if end = err; err == nil {
				received = append(received, ev.Message)
			}
		}
		wantTexts(t, received, "last")
		for i, err := range []error{end, errorOf(c.Join("X")), errorOf(room.Say(t.Context(), "x")), room.Leave(), c.Delete(t.Context(), sent.ID)} {
			if !errors.Is(err, zyre.ErrClosed) {
				t.Errorf("after %s, error %d is %v", name, i, err)
			}
		}
		check.Must(startAlone(t, opt)) // the directory is free again
	}
}

func TestConcurrentReadersEachGetEveryEvent(t *testing.T) {
	l := new(eventLog)
	l.add(make([]Event, maxEvents))
	slow := l.firstUnread()
	fast := l.firstUnread()
	check.Equal(t, "with a full buffer", check.Must(l.next(t.Context(), &fast)).Kind, "")
	check.Equal(t, "start of a later reader", l.firstUnread(), 1)
	l.add([]Event{{Kind: Said}})
	check.Equal(t, "just within the buffer", check.Must(l.next(t.Context(), &fast)).Kind, "")
	check.Equal(t, "just beyond it", check.Must(l.next(t.Context(), &slow)).Kind, Missed)
	fast = maxEvents
	check.Equal(t, "after another reader has skipped it", check.Must(l.next(t.Context(), &fast)).Kind, Said)
}

func TestLinksNoTerminalOrWebCode(t *testing.T) {
	t.Parallel()
	listing, err := exec.Command("go", "list", "-deps", ".").Output()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	}
	if err != nil || !strings.Contains(string(listing), "/internal/chat/talk\n") {
		t.Fatalf("%v\n%s", err, listing)
	}
	for pkg := range strings.FieldsSeq(string(listing)) {
		for _, unwanted := range []string{"go-zyre/cmd/", "charm.land", "charmbracelet", "x/term", "spf13", "dbus", "net/http", "html/template", "websocket", "qrcode"} {
			if strings.Contains(pkg, unwanted) {
				t.Errorf("package chat depends on %s", pkg)
			}
		}
	}
}
