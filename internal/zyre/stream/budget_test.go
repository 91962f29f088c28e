package stream

import (
	"bytes"
	"io"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/record"
)

// dialAll opens streams until one is refused, and returns their number.
func (n *testNode) dialAll(address string) (count int) {
	for n.try(address) == nil {
		count++
	}
	return count
}

func TestTheNodesOfOneOwnerLeaveStreamsForOthers(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		bob.cfg.PerPeer = 4
		bob.cfg.Inbound = 20
		eve := m.add("eve")
		for i, want := range []int{4, 4, 2, 0} {
			if got := eve.addSibling().dialAll("bob:80"); got != want {
				t.Errorf("node %d opened %d streams, want %d", i, got, want)
			}
		}
		if got := ann.dialAll("bob:80"); got != 4 {
			t.Errorf("another owner opened %d streams", got)
		}
	})
}

func TestTheNodesOfOneOwnerLeaveHandshakesForOthers(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		bob.cfg.PerPeer = 4
		bob.cfg.Inbound = 20
		eve := m.add("eve")
		for range 20 {
			eve.addSibling().Open(t.Context(), bob.id())
		}
		if got := bob.sockets(); got != 10 {
			t.Errorf("%d handshakes", got)
		}
		ann.connectTo(l)
	})
}

// A stream that is opened before its node has entered counts for an address at first.
func TestStreamsBeforeEnterCountForTheirKey(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		bob.cfg.PerPeer = 2
		bob.cfg.Inbound = 4
		ann.dialAll("bob:80")
		late := ann.addSibling()
		late.hiddenTill = time.Now().Add(time.Second)
		wantError(t, "Dial", late.try("bob:80"), syscall.ECONNRESET)
		if got := bob.sockets(); got != 2 {
			t.Errorf("%d streams", got)
		}
	})
}

// beginRecord sends a record without its last byte, to a stream that is being read.
func (n *testNode) beginRecord(l net.Listener, size int) (finish func(), result <-chan error) {
	dialed, accepted := n.connectTo(l)
	wire := dialed.records.Seal(nil, make([]byte, size))
	dialed.socket.Write(wire[:len(wire)-1])
	finish = func() { dialed.socket.Write(wire[len(wire)-1:]) }
	return finish, inBackground(func() error {
		_, err := io.ReadFull(accepted, make([]byte, size))
		return err
	})
}

func TestPartialRecordsCountAsUnfinished(t *testing.T) {
	for _, size := range []int{recordPayload, record.MaxPayload} {
		runMesh(t, true, func(t *testing.T, m *testMesh) {
			ann, bob, l := m.pair()
			pool := budget.NewPool(2 * largeBuffer)
			bob.cfg.Unfinished = pool
			var finishers []func()
			var honest []<-chan error
			for range maxReadAhead/2 + 1 { // the last one is charged, and is the stalest
				finish, result := ann.beginRecord(l, recordPayload)
				finishers = append(finishers, finish)
				honest = append(honest, result)
			}
			eve := m.add("eve")
			var results []<-chan error
			for range 40 {
				_, result := eve.addSibling().beginRecord(l, size)
				results = append(results, result)
			}
			buffer := len(borrowBuffer(size + record.MaxOverhead))
			wantOpen := maxReadAhead/4 + (2*largeBuffer-mediumBuffer)/buffer
			if got := bob.sockets() - len(honest); got != wantOpen {
				t.Fatalf("%d streams have an incomplete record of %d bytes, want %d", got, size, wantOpen)
			}
			wantError(t, "the first that was charged", <-results[maxReadAhead/4], errUnfinished)
			for i, finish := range finishers {
				finish()
				if err := <-honest[i]; err != nil {
					t.Errorf("stream %d of another key: %v", i, err)
				}
			}
			bob.Abort()
			if pool.Used() != 0 {
				t.Errorf("closed streams hold %d bytes", pool.Used())
			}
		})
	}
}

func TestStreamsThatAreReadSlowlyAreNotUnfinished(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		bob.cfg.Unfinished = budget.NewPool(mediumBuffer)
		sent := randomBytes(3 * recordPayload)
		var streams []*Conn
		for range maxReadAhead {
			dialed, accepted := ann.connectTo(l)
			dialed.Write(sent)
			dialed.Close()
			readErr(accepted)
			streams = append(streams, accepted)
		}
		synctest.Wait()
		for _, accepted := range streams {
			if got, err := io.ReadAll(accepted); err != nil || !bytes.Equal(got, sent[1:]) {
				t.Fatalf("read %d bytes: %v", len(got), err)
			}
		}
	})
}

func TestAStreamThatIsClosedWithUnreadDataEndsItsReadAhead(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		for i := range maxReadAhead + 1 {
			dialed, accepted := ann.connectTo(l)
			dialed.Write(make([]byte, recordPayload))
			readErr(accepted)
			if !accepted.input.readsAhead {
				t.Fatalf("a stream gets no large buffer after %d others were closed", i)
			}
			accepted.Close()
			dialed.Close()
			synctest.Wait()
		}
	})
}
