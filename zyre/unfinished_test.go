package zyre

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// part connects to a node, sends the given bytes and then nothing. The returned channel is
// closed when the node has closed the connection.
func part(t *testing.T, n *Node, id ID, sent []byte) <-chan struct{} {
	t.Helper()
	c, err := net.Dial("tcp", strings.TrimPrefix(n.Endpoints()[0], "tcp://"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, c)
		close(ended)
	}()
	_, _ = c.Write(append([]byte(opening(zre.AppendIdentity(nil, id))), sent...)) // the node may close the connection before the end
	return ended
}

func TestUnknownPeersCannotSendLargeMessages(t *testing.T) {
	alice := startReal(t, loopbackConfig(t))
	whisper := zre.AppendWhisper([]byte{1, 6}, 1)
	ended := part(t, alice, randomID(), append(whisper, "\x02\x00\x00\x00\x00\x01\x00\x00\x00"...)) // 16 MiB follow
	select {
	case <-ended:
	case <-time.After(waitTimeout):
		t.Error("a peer without a HELLO may send 16 MiB")
	}
}

func TestUnfinishedMessagesShareOneBudget(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Limits = Limits{Message: 2 << 20, Unfinished: 4 << 20}
	alice := startReal(t, cfg)
	const peers = 8
	all := make(chan struct{}, peers)
	for range peers {
		id := randomID()
		hello := zre.AppendHead(nil, &zre.Msg{Kind: zre.KindHello, Seq: 1, Hello: &zre.Hello{Endpoint: "tcp://127.0.0.1:1", Name: "x"}})
		sent := append([]byte{0, byte(len(hello))}, hello...)
		sent = append(zre.AppendWhisper(append(sent, 1, 6), 2), "\x02\x00\x00\x00\x00\x00\x20\x00\x00"...)
		ended := part(t, alice, id, append(sent, make([]byte, 2<<20-1)...))
		go func() {
			<-ended
			all <- struct{}{}
		}()
	}
	for i := range peers - 3 { // growing buffers may use some of the budget twice
		select {
		case <-all:
		case <-time.After(waitTimeout):
			t.Fatalf("only %d of %d connections with 2 MiB each were closed, for a budget of 4 MiB", i, peers)
		}
	}
}
