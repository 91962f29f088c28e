//go:build long && linux

package networks

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/pipe"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// A thousand processes would leave a small machine no CPU time for the gateways. Most devices of a fleet
// therefore run in crowds: copies of this program with many leaves, each with its own key and sockets.

// crowdArgument starts the command line of a crowd. The roster directories of its leaves follow.
const crowdArgument = "crowd"

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == crowdArgument {
		runCrowd(os.Args[2:])
		return
	}
	os.Exit(hosttest.Isolate(m.Run))
}

// runCrowd prints READY and the topic messages of all leaves, and runs until its input is closed.
func runCrowd(rosters []string) {
	for _, dir := range rosters {
		if err := startCrowdLeaf(context.Background(), dir); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(`{"method":"event","params":{"type":"READY"}}`)
	io.Copy(io.Discard, os.Stdin)
}

func startCrowdLeaf(ctx context.Context, dir string) error {
	node, err := roster.Start(ctx, dir, zyre.Config{Leaf: true, Limits: pipe.NodeLimits(), Headers: pipe.Headers(), Groups: pipe.Groups()})
	if err != nil {
		return err
	}
	mesh, err := service.Of(node)
	if err != nil {
		return err
	}
	input, toNode := io.Pipe()
	fromNode, output := io.Pipe()
	conn := pipe.NewConn(input, output, os.Stderr)
	conn.Delivery.Attach(node)
	go func() {
		var shutdown lifecycle.Shutdown
		log.Fatal(conn.Serve(shutdown.Begin(ctx), mesh, &shutdown, zrelog.Attach(node, zrelog.Options{}), console.NewPrinter(io.Discard, false)))
	}()
	encoder := json.NewEncoder(toNode)
	d := &daemon{ready: make(chan struct{})}
	go d.serve(fromNode, json.NewEncoder(toNode), os.Stdout)
	return sendAll(encoder, deviceRequests(filepath.Base(dir)))
}
