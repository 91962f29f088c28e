package chat

import (
	"context"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAChangedLinkIsShownOnceItIsStable(t *testing.T) {
	c, out := newTestSession(t)
	c.checkLink() // without a server
	c.opt.Web.Address = "127.0.0.1:0"
	check.NoError(t, c.startPage(t.Context()))
	defer c.server.Close(context.Background())
	c.linkWatch.shown = "http://192.0.2.7:8080/"
	for i, want := range []int{0, 1, 1} {
		c.checkLink()
		if got := strings.Count(out.String(), c.server.URLs()[0]); got != want {
			t.Errorf("after check %d, the link was shown %d times, want %d", i, got, want)
		}
	}
}

func TestJoiningARoomWarnsOfGuests(t *testing.T) {
	c, out := newTestSession(t)
	c.join("A")
	c.kick("Mia")
	c.join("B")
	c.opt.Web.Address = "127.0.0.1:0"
	check.NoError(t, c.startPage(t.Context()))
	defer c.server.Close(context.Background())
	c.join("C")
	c.join("C")
	for text, want := range map[string]int{"guests can read A ": 1, "read B ": 0, "can now read C ": 1} {
		if got := strings.Count(out.String(), text); got != want {
			t.Errorf("%q appears %d times in %q", text, got, out)
		}
	}
}
