//go:build long

package meshcmd

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

// A node that keeps its ID is killed and restarted at once, on the same port or another one.
// Its peers must see one EXIT and one ENTER.
func TestKilledAndRestartedIsOneExitAndOneEnter(t *testing.T) {
	long.Only(t)
	t.Setenv(clitest.AsProgram, "yes")
	ctx := clitest.Context(t)
	port, err := lifecycle.FreePort()
	if err != nil {
		t.Fatal(err)
	}
	node, err := zyre.Start(ctx, zyre.Config{Name: "watcher", Interface: "lo", BeaconPort: port})
	if err != nil {
		t.Fatal(err)
	}
	defer lifecycle.Leave(node)
	file := filepath.Join(t.TempDir(), "node.id")
	fixed := "" // the port of the first run
	var last zyre.Event
	for round := range 6 {
		args := clitest.OnLoopback(strconv.Itoa(port), "listen", "--json", "--name", "mortal", "--id-file", file)
		if round%2 == 0 && round > 0 {
			args = append(args, "--listen", fixed)
		}
		c, err := lifecycle.StartChild(ctx, args...)
		if err != nil {
			t.Fatal(err)
		}
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			c.EachLine(func(console.JSONEvent) {})
		}()
		want := []zyre.EventKind{zyre.Exit, zyre.Enter}
		if round == 0 {
			want = want[1:]
		}
		for _, kind := range want {
			ev, err := node.Recv(ctx)
			if err != nil || ev.Kind != kind || ev.Name != "mortal" || round > 0 && ev.Peer != last.Peer {
				t.Fatalf("round %d: %s, %v; want %s of %s", round, &ev, err, kind, last.Peer)
			}
			last = ev
		}
		if round == 0 {
			fixed = last.Endpoint[strings.LastIndexByte(last.Endpoint, ':')+1:]
		}
		if last.Headers["X-ZYRE-INCARNATION"] == "" {
			t.Errorf("it does not say which run it is: %s", &last)
		}
		// The new process must stay in the mesh, so there must be no further events.
		if err := node.Whisper(ctx, last.Peer, []byte("still there?")); err != nil {
			t.Error(err)
		}
		select {
		case <-ctx.Done():
			t.Fatal(ctx.Err())
		case <-time.After(time.Duration(round) * 150 * time.Millisecond):
		}
		if n := node.Stats().Events; n > 0 {
			ev, _ := node.Recv(ctx)
			t.Fatalf("round %d: %d more events, the first %s", round, n, &ev)
		}
		if err := c.Kill(); err != nil {
			t.Fatal(err)
		}
		<-ended
	}
}
