package zyre

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestOldBeaconsEndNoSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		at := bob.inbox.(*memInbox).at
		for _, b := range []zre.Beacon{{ID: bob.ID()}, {ID: ID{1}, Port: at.Port()}} {
			p := beacon.Packet{Data: b.Append(nil), From: at}
			p.Age = time.Minute
			beaconHandler{alice}.Heard(p)
			<-time.After(time.Minute)
			check.Equal(t, "events", alice.Stats().Events, 0)
		}
	})
}
