package talk

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// callWhisper sends a record from d to the whisper service of to, as it is.
func (d *desk) callWhisper(to *desk, r record) error {
	c := d.current()
	r.To = to.seat().address()
	_, err := c.mesh.Call(d.t.Context(), c.serviceName, model.Encode(r), service.To(r.To.Node))
	return err
}

func TestAWhisperCannotNameAnotherSender(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		carol := addDesk(t, lan, "carol")
		r := record{From: bob.seat().address(), Name: "bob", Text: "hello"}
		check.Equal(t, "code for carol", codeOf(carol.callWhisper(ann, r)), 400)
		ann.want(Whispers)
		bob.must(bob.callWhisper(ann, r))
		ann.want(Whispers, "hello")
	})
}

func TestAMemberCannotClaimAnotherMembersName(t *testing.T) {
	members := meshtest.NewRoster(t, "", "ann", "bob", "carol")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.cfg = members.Config("ann") })
		carol := addDesk(t, lan, "carol", func(d *desk) { d.cfg = members.Config("carol") })
		for _, name := range []string{"bob", "laptop"} {
			carol.must(carol.callWhisper(ann, record{From: carol.seat().address(), Name: name, Text: name}))
		}
		messages := ann.want(Whispers, "bob", "laptop")
		check.Equal(t, "reserved name", messages[0].From.String(), "✓carol")
		check.Equal(t, "other name", messages[1].From.String(), "~laptop (✓carol)")

		// These inputs name carol's ID, but not her key.
		c := ann.current()
		from := carol.seat().address()
		r := record{From: from, To: c.host.address(), Name: "carol", Text: "stale"}
		_, err := c.serveWhisper(t.Context(), &service.Request{Caller: from.Node, Body: model.Encode(r)})
		ann.must(err)
		check.Equal(t, "call with another key", c.host.Messages(Whispers, 1)[0].From.String(), "~carol")
		c.mu.Lock()
		defer c.mu.Unlock()
		p := c.entered(&zyre.Event{Peer: from.Node, Name: "stranger"})
		check.Equal(t, "member after an event with another key", p.Member, "")
		c.receivePresence(p, &presence{Name: "bob"})
		check.Equal(t, "name after claiming a reserved one", p.Who().Name, "stranger")
	})
}

// addEndlessPeer adds a node that poses as a chat, and answers calls to .fetch and .file with an endless
// stream. It returns the node, and the number of bytes that it has streamed.
func addEndlessPeer(lan *zyretest.LAN, c *Chat) (*zyre.Node, *atomic.Int64) {
	sent := new(atomic.Int64)
	serve := func(ctx context.Context, r *service.Request) ([]byte, error) {
		if strings.HasSuffix(r.Name, ".days") {
			return model.Encode(map[int64]digest{1: {1}}), nil
		}
		for sent.Add(filePiece) < 2*endless && r.Send(ctx, make([]byte, filePiece)) == nil {
		}
		return nil, nil
	}
	started := make(chan *zyre.Node, 1)
	lan.Host("endless", func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, zyre.Config{Name: "endless", Groups: []string{FirstRoom}, Headers: c.headers(nil)})
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		mesh, err := service.Attach(node, service.Options{})
		if err != nil {
			return err
		}
		defer mesh.Close(ctx)
		_, err = mesh.Serve(c.serviceName, serve, service.Also("days", "fetch", "file"))
		started <- node
		for range node.Events(ctx) {
		}
		return err
	})
	time.Sleep(5 * time.Second)
	return <-started, sent
}

// endless is more than a chat may accept, plus the data that can be in flight.
const endless = 16 << 20

func TestEndlessResponsesAreCutOff(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		c := ann.current()
		node, sent := addEndlessPeer(lan, c)
		if n := sent.Swap(0); n == 0 || n >= endless {
			t.Errorf("ann accepted %d bytes as one line of history", n)
		}

		r := record{Room: FirstRoom, From: Address{Node: node.ID()}, File: File{Size: 10, SHA256: miaID + tomID}}
		ann.must(node.Whisper(t.Context(), c.node.ID(), packet{Record: &r}.frames()...))
		time.Sleep(time.Second)
		_, err := fetch(t.Context(), c.host, ann.want(FirstRoom, "")[0], nil)
		if !errors.Is(err, attachments.ErrWrongContent) || sent.Load() >= endless {
			t.Errorf("got %v after %d bytes", err, sent.Load())
		}
		if left, _ := os.ReadDir(c.files.Path("")); len(left) > 0 {
			t.Errorf("files are left: %v", left)
		}
	})
}

func TestARetriedWhisperWaitsForTheRightKey(t *testing.T) {
	members := meshtest.NewRoster(t, "", "ann", "carol")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.cfg = members.Config("ann") })
		carol := addDesk(t, lan, "carol", func(d *desk) { d.cfg = members.Config("carol") })
		for member, isDelivered := range map[string]bool{"bob": false, "carol": true} {
			e := &entry{From: ann.seat().address(), To: carol.seat().address(), Text: "for " + member}
			e.Receiver.Member = member
			_, err := ann.current().callUntilAnswered(outbox.New().Begin(t.Context(), e), e, time.Minute)
			check.Equal(t, e.Text+" is delivered", err == nil, isDelivered)
		}
		carol.want(Whispers, "for carol")
	})
}
