package calls

import (
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// A site or a service whose calls never end takes half of the slots, and leaves the rest to others.
func TestRunsAreBounded(t *testing.T) {
	names := []string{"print", "scan", "fax"}
	e := New(0, Config{Site: "here", Export: names})
	e.LinkUp(0, 1000)
	for _, name := range names {
		e.Offers(enginetest.ID("ann"), "@"+name, true)
		e.Inspected(name, nil)
	}
	count := 0
	for _, c := range []struct {
		site, service string
		want          int
	}{
		{"a", "print", MaxCalls / 2}, {"a", "scan", 0}, {"b", "print", 0}, {"b", "scan", MaxCalls / 2}, {"c", "fax", 0},
	} {
		e.Effects()
		for range MaxCalls {
			count++
			m := newMessage("zyre.-.call."+c.service, "CALL", strconv.Itoa(count), c.service)
			m.Reply = "R"
			m.set(siteHeader, c.site)
			e.Receive(0, &m)
		}
		if fx := e.Effects(); len(fx.Begin) != c.want || len(fx.Publish) != MaxCalls-c.want || len(fx.Notices) != len(fx.Publish) {
			t.Errorf("of the calls of %s to %s, %d begin and %d are refused, want %d to begin", c.site, c.service, len(fx.Begin), len(fx.Publish), c.want)
		}
	}
}
