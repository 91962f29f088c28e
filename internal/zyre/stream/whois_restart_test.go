package stream

import (
	"io"
	"testing"
)

func TestWhoIsAfterARestartWithANewKey(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		dial := func(server *testNode) *Conn {
			l, _ := server.Listen("tcp", ":80")
			dialed, _ := bob.connectTo(l)
			return dialed
		}
		before := dial(ann)
		before.abort(io.EOF)
		ann.leave()
		restarted := m.add("restarted")
		restarted.cfg.Self.ID = ann.id()
		after := dial(restarted)
		address := before.RemoteAddr().String()
		bob.wantWhoIs(address, "restarted")
		bob.wantWhoIs(hostOf(ann), "")
		after.abort(io.EOF)
		bob.wantWhoIs(address, "")
	})
}

func TestAnOpenStreamDoesNotReplaceAnotherID(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		eve := m.add("eve")
		eve.imitate(ann)
		fromEve := bob.openAndClose(eve.cfg.Self)
		bob.wantWhoIs(fromEve, "eve")
		ann.Listen("tcp", ":32768")
		if _, err := bob.Dial(t.Context(), "tcp", "ann:32768"); err != nil {
			t.Fatal(err)
		}
		bob.wantWhoIs(fromEve, "")
	})
}
