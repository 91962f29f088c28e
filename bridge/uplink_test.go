package bridge

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A PING gets no answer. The connection is closed when the traffic no longer explains that.
func TestDeadLinkDetection(t *testing.T) {
	for name, c := range map[string]struct {
		writes, size int // before the PING
		reading      int // seconds for which bytes still arrive
		busy         int // seconds for which another bridge says BUSY
		dead         int // seconds after the PING
	}{
		"idle":            {dead: 6},
		"a long download": {reading: 300, dead: 326},
		"a large upload":  {writes: 1, size: 400_000, dead: 106},
		"a busy neighbor": {busy: 60, dead: 65},
		"endless BUSY":    {busy: 1000, dead: 300},
		"a flood":         {writes: 1000, size: pingBytes, dead: 22},
	} {
		u := newUplink()
		inner, _ := net.Pipe()
		conn := &serverConn{Conn: inner}
		u.connected(conn)
		for range c.writes {
			u.wrote(c.size)
		}
		u.beginPing(0)
		for second := 1; second <= c.dead; second++ {
			at := mono.Time(second) * mono.Time(time.Second)
			if second <= c.reading {
				u.read(at, 1000)
			}
			if second <= c.busy {
				u.noteBusy(at)
			}
			u.check(at)
			if closed := errors.Is(conn.err, nats.ErrStaleConnection); closed != (second == c.dead) {
				t.Fatalf("%s: closed is %v after %d s, want the end after %d s", name, closed, second, c.dead)
			}
		}
	}
}
