package meshcmd

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// A hub whose output is not read still connects nodes, and ends when it is stopped.
func TestGossipServeWithBlockedOutput(t *testing.T) {
	long.Only(t)
	ctx, stop := context.WithTimeout(context.Background(), clitest.Timeout)
	defer stop()
	stdout, w := io.Pipe()
	stderr := clitest.NewOutput()
	code := make(chan int, 1)
	go func() {
		code <- clitest.Run(ctx, strings.Fields("gossip serve --json --bind tcp://127.0.0.1:* --interface lo"), nil, w, stderr)
	}()
	line, err := bufio.NewReaderSize(stdout, 16).ReadString('\n') // the small buffer reads no more than this line
	var ready jsonFind
	if err := json.Unmarshal([]byte(line), &ready); err != nil {
		t.Fatalf("%q: %v", line, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	publish(t, ready.Endpoint, 300)

	mesh := []string{"listen", "--port", "-1", "--interface", "lo", "--json", "--gossip-connect", ready.Endpoint, "--name"}
	one, two := clitest.Start(t, nil, append(mesh, "one")...), clitest.Start(t, nil, append(mesh, "two")...)
	one.Want(`"name":"two"`)
	two.Want(`"name":"one"`)
	stop()
	if got := <-code; got != cli.ExitOK {
		t.Errorf("interrupted: exit code %d, stderr %s", got, stderr)
	}
	stdout.Close()
}

// publish sends the tuples of n nodes that don't exist to a hub, and waits until the hub has
// read them.
func publish(t *testing.T, hub string, n int) {
	t.Helper()
	ep, err := zre.ParseEndpoint(hub)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := link.Dial(t.Context(), []zre.Endpoint{ep}, link.Config{Socket: link.Dealer})
	if err != nil {
		t.Fatal(err)
	}
	pong := answered{make(chan struct{}, 16)}
	conn.Start(pong)
	t.Cleanup(conn.Close)
	conn.Queue((&gossip.Msg{Kind: gossip.KindHello}).Append(nil), nil)
	for i := range n {
		id := zre.ID{0xD, byte(i >> 8), byte(i)}
		m := gossip.Msg{Kind: gossip.KindPublish, Key: id.String(), Value: fmt.Sprintf("tcp://127.0.0.1:%d", 1+i)}
		conn.Queue(m.Append(nil), nil)
	}
	conn.Queue((&gossip.Msg{Kind: gossip.KindPing}).Append(nil), nil)
	conn.Flush()
	<-pong.came
}

// answered is a Handler that waits for the hub's PONG, which follows all other answers.
type answered struct{ came chan struct{} }

func (a answered) Receive(_ *link.Conn, b *link.Batch) { a.came <- struct{}{} }
func (answered) Wrote(*link.Conn, int, int)            {}
func (answered) Closed(*link.Conn, error)              {}
