//go:build long

package publish

import (
	"context"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// startNonReceiver starts a node called ann that accepts no files.
func startNonReceiver(t *testing.T, port string) *zyre.Node {
	cfg := zyre.Config{Name: "ann", Interface: "lo", BeaconPort: check.Must(strconv.Atoi(port)), Discard: true}
	node := check.Must(zyre.Start(t.Context(), cfg))
	t.Cleanup(func() { _ = node.Close(context.Background()) })
	return node
}

func TestPublishToSelectsTheNodeThatReceives(t *testing.T) {
	long.Only(t)
	hosttest.NewHome(t)
	port := clitest.Port(t)
	startNonReceiver(t, port)
	publish := clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "plan", "north"), "--to", "ann")
	p := clitest.Start(t, nil, publish...)
	if !p.Stderr.Await("does not receive files yet") {
		t.Fatalf("standard error has:\n%s", p.Stderr)
	}
	dir := t.TempDir()
	clitest.StartReceiver(t, port, dir, "ann")
	if code := p.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, p.Stderr)
	}
	clitest.WantFile(t, filepath.Join(dir, "plan"), "north")
	if code, _, stderr := clitest.Execute(t, "", publish...); code != cli.ExitOK {
		t.Errorf("with both there: exit code %d, stderr %q", code, stderr)
	}
}

func TestPublishToReportsAChangedID(t *testing.T) {
	long.Only(t)
	hosttest.NewHome(t)
	port := clitest.Port(t)
	first := startNonReceiver(t, port)
	offered := make(chan struct{}, 1)
	check.Must(meshtest.Attach(t, first).Serve(content.OfferService, func(ctx context.Context, _ *service.Request) ([]byte, error) {
		offered <- struct{}{}
		<-ctx.Done()
		return nil, ctx.Err()
	}))
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "plan", "north"), "--to", "ann")...)
	<-offered
	_ = first.Close(context.Background()) // the offer gets no answer
	clitest.StartReceiver(t, port, t.TempDir(), "ann")
	code := p.Exit()
	if stderr := p.Stderr.String(); code != cli.ExitOK || !strings.Contains(stderr, "ID has changed") || !strings.Contains(stderr, first.ID().String()) {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}
