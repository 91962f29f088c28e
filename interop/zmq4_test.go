//go:build interop

package interop

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/go-zeromq/zmq4"
	"github.com/google/uuid"

	"github.com/zyremesh/go-zyre/zyre"
)

// go-zeromq/zyre has nodes on zmq4's sockets. This test simulates such a node.

func TestZmq4SocketsTalkWithUs(t *testing.T) {
	needHosts(t)
	ctx := within(t, stepTimeout)
	us := startOurs(t, zyre.Config{Name: "us"})
	id := zyre.ID(uuid.New())

	inbox := zmq4.NewRouter(ctx)
	defer inbox.Close()
	if err := inbox.Listen("tcp://" + here.addr() + ":0"); err != nil {
		t.Fatal(err)
	}
	mailbox := zmq4.NewDealer(ctx, zmq4.WithID(zmq4.SocketIdentity(identity(id))))
	defer mailbox.Close()
	if err := mailbox.Dial(us.Endpoints()[0]); err != nil {
		t.Fatal(err)
	}
	f := fake{endpoint: "tcp://" + inbox.Addr().String()}
	seq := uint16(0)
	send := func(kind byte, body []byte, frames ...[]byte) {
		t.Helper()
		seq++
		head := binary.BigEndian.AppendUint16([]byte{0xaa, 0xa1, kind, 2}, seq)
		frames = slices.Insert(frames, 0, append(head, body...))
		if err := mailbox.Send(zmq4.NewMsgFrom(frames...)); err != nil {
			t.Fatal(err)
		}
	}
	receive := func(kind byte, seq uint16) [][]byte {
		t.Helper()
		m, err := inbox.Recv()
		if err != nil {
			t.Fatal(err)
		}
		want := binary.BigEndian.AppendUint16([]byte{0xaa, 0xa1, kind, 2}, seq)
		if string(m.Frames[0]) != string(identity(us.ID())) || !slices.Equal(m.Frames[1][:headSize], want) {
			t.Fatalf("from %x came %.60x, not %x", m.Frames[0], m.Frames[1], want)
		}
		return m.Frames[2:]
	}

	send(helloID, f.hello(1, "CHAT"))
	receive(helloID, 1)
	receive(ping, 2)
	send(pingOK, nil)
	us.await(ctx, zyre.Enter, id)
	us.await(ctx, zyre.Join, id, inGroup("CHAT"))
	for _, frames := range [][][]byte{{[]byte("hello")}, {{}}, {[]byte("a"), {}, []byte("b")}, {pattern(1 << 20)}} {
		send(whisper, nil, frames...)
		us.await(ctx, zyre.Whisper, id, saying(frames...))
	}
	us.whisper(ctx, id, []byte("one"), nil, pattern(1<<20))
	got := receive(whisper, 3)
	if !slices.EqualFunc(got, [][]byte{[]byte("one"), nil, pattern(1 << 20)}, slices.Equal) {
		t.Errorf("our whisper arrived as %d frames %.60x", len(got), got)
	}
	send(ping, nil)
	receive(pingOK, 4)
	send(leave, change("CHAT", 2))
	us.await(ctx, zyre.Leave, id, inGroup("CHAT"))

	// Our node first makes sure that the peer has read everything, and then says GOODBYE.
	closed := make(chan error)
	go func() { closed <- us.Close(ctx) }()
	receive(ping, 5)
	send(pingOK, nil)
	receive(goodbye, 6)
	if err := <-closed; err != nil {
		t.Error(err)
	}
}
