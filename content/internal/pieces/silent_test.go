package pieces

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/link"
)

// silent is a publisher that does not answer, or that has the file and does not send its
// digests.
type silent struct {
	impostor
	has   bool
	asked chan struct{} // closed when it was asked for the missing answer
}

func (s *silent) Receive(conn *link.Conn, b *link.Batch) {
	for n := range b.Len() {
		m, err := swarm.Parse(b.Head(n))
		switch {
		case err != nil:
			s.t.Error(err)
		case m.Kind == swarm.Look && s.has:
			s.say(conn, swarm.Msg{Kind: swarm.Has, Have: swarm.Set{1}})
		case m.Kind == swarm.Look || m.Digests:
			s.asked <- struct{}{}
		}
	}
	conn.Flush()
}

// If one publisher does not answer, another one is used.
func TestUnresponsivePublisherDoesNotBlockOthers(t *testing.T) {
	for name, has := range map[string]bool{"nothing": false, "no digests": true} {
		t.Run(name, func(t *testing.T) {
			mallory := &silent{impostor{t: t}, has, make(chan struct{}, 9)}
			alice, carol := newPeer(t, true), newPeer(t, true)
			data, e := alice.publish(5)
			carol.publish(5)
			left := &budget{left: e.Size, shut: make(chan struct{})} // for the digests
			defer close(left.shut)
			alice.wrapContent(func(c filemq.Content) filemq.Content { return &pause{c, left, left.shut} })
			from := answerAs(t, mallory)
			bob := newPeer(t, false)
			bob.begin(e, data[:1000])
			g := bob.get(e, nil)
			if err := g.Ask(t.Context(), alice.origin()); err != nil {
				t.Fatal(err)
			}
			go func() { g.done <- g.Run(t.Context()) }()
			asked := make(chan error)
			go func() {
				asked <- g.Ask(t.Context(), from)
			}()
			<-mallory.asked
			also := make(chan error, 1)
			go func() { also <- g.Ask(t.Context(), carol.origin()) }()
			select {
			case err := <-also:
				if err != nil {
					t.Error(err)
				}
			case <-time.After(10 * time.Second):
				t.Error("the other publisher is not asked")
			}
			g.stop(errNoFile)
			<-asked
			<-g.done
			_ = g.part.Close()
		})
	}
}
