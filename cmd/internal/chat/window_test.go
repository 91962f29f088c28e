package chat

import (
	"context"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// startControls gives a test session a window, and runs the calls of its controls.
func startControls(t *testing.T) (*Session, *strings.Builder) {
	t.Helper()
	c, out := newTestSession(t)
	c.opt.Open = true
	c.opt.GuestHost = "127.0.0.1"
	check.NoError(t, c.startWindow(t.Context()))
	c.running.Go(func() {
		defer close(c.ended)
		for {
			select {
			case call := <-c.calls:
				call()
			case <-t.Context().Done():
				return
			}
		}
	})
	t.Cleanup(func() {
		c.running.Wait()
		if err := c.controls.Leave("CHAT"); err != errEnded {
			t.Errorf("a call after the end: %v", err)
		}
		check.NoError(t, c.stopServices(context.Background()))
	})
	return c, out
}

func TestTheWindowNeverRedirectsTheTerminalToAnotherRoom(t *testing.T) {
	c, _ := startControls(t)
	for _, name := range []string{" Tea ", "TEA"} {
		if room, err := c.controls.Join(name); room != "Tea" || err != nil || c.room != "CHAT" {
			t.Errorf("Join(%q) = %q, %v; the terminal is in %q", name, room, err, c.room)
		}
	}
	check.Equal(t, "rooms, in the order for guests and the next run", strings.Join(c.talk.Rooms(), " "), "CHAT Tea")
	if _, err := c.controls.Join(strings.Repeat("x", 256)); err == nil {
		t.Error("joined a room with an invalid name")
	}
	if c.controls.Leave("nowhere") == nil {
		t.Error("left a room that was never joined")
	}
	check.NoError(t, c.controls.Leave("CHAT"))
	if rooms := strings.Join(c.talk.Rooms(), " "); rooms != "Tea" || c.room != "" {
		t.Errorf("rooms %q; the terminal is in %q", rooms, c.room)
	}
}

func TestTheWindowStartsAndStopsTheGuestPage(t *testing.T) {
	c, out := startControls(t)
	check.NoError(t, c.controls.SetGuestPage(true))
	page := c.controls.GuestPage()
	check.NoError(t, c.controls.SetGuestPage(true))
	if port, isOn := c.window.GuestPort(); port != page.Port() || !isOn || c.controls.GuestPage() != page {
		t.Fatalf("recorded port %d, on: %t", port, isOn)
	}
	old := page.URLs()[0]
	check.NoError(t, c.controls.RenewLink())
	if link := page.URLs()[0]; link == old || c.linkWatch.shown != link {
		t.Errorf("the link %s became %s, and the terminal shows %s", old, link, c.linkWatch.shown)
	}
	check.NoError(t, c.controls.SetGuestPage(false))
	if c.controls.RenewLink() == nil {
		t.Error("renewed the link of a stopped page")
	}
	if port, isOn := c.window.GuestPort(); port != page.Port() || isOn || c.controls.GuestPage() != nil {
		t.Fatalf("after the stop: port %d, on: %t", port, isOn)
	}

	taken, err := net.Listen("tcp", "127.0.0.1:0")
	check.NoError(t, err)
	defer taken.Close()
	port := taken.Addr().(*net.TCPAddr).Port
	c.window.SetGuestPort(port, false)
	check.NoError(t, c.controls.SetGuestPage(true))
	if want := "Port " + strconv.Itoa(port) + " is not available"; !strings.Contains(out.String(), want) {
		t.Errorf("%q is missing from %q", want, out)
	}
}

func TestOnlyTheFirstOfTwoWindowsSetsItsPassphrase(t *testing.T) {
	var handover *web.Handover
	t.Cleanup(func() { handover.Close() }) // after the window, which still uses the port
	c, _ := startControls(t)
	c.isService = true
	c.stop = func() {}
	c.opt.Encryption.store = passphraseStore(t.TempDir())
	check.NoError(t, c.controls.SetPassphrase("first"))
	handover = c.restart.window
	check.Equal(t, "the second is refused", c.controls.SetPassphrase("second") != nil, true)
	check.Equal(t, "saved", check.Must(c.opt.Encryption.store.current()), "first")
}
