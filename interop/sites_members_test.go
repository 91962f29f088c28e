//go:build interop

package interop

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// membersOf is an environment variable. It makes the test binary run the members of a site.
const membersOf = "ZYRE_INTEROP_MEMBERS_OF"

// siteMembers is the number of nodes in a site besides its two bridges.
const siteMembers = 28

// runMembers runs the members of a site, which print what they hear. It takes commands,
// one per line:
//
//	shout MEMBER TEXT    a member shouts to CHAT
//	serve, unserve       the first member offers the service "where", or no longer
//	call                 the last member calls it, and prints "answer TEXT"
//	peers                the first member prints how many peers and bridges it has
func runMembers(site string) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var printing sync.Mutex
	say := func(format string, args ...any) {
		printing.Lock()
		defer printing.Unlock()
		fmt.Printf(format+"\n", args...)
	}
	nodes := make([]*zyre.Node, siteMembers)
	for i := range nodes {
		node, err := zyre.Start(ctx, zyre.Config{Name: fmt.Sprintf("%s-%d", site, i), Interface: "eth0", Groups: []string{"CHAT"}})
		if err != nil {
			return err
		}
		nodes[i] = node
		go func() {
			for ev, err := range node.Events(ctx) {
				if err == nil && ev.Kind == zyre.Shout {
					say("heard %d %s", i, ev.Frames[0])
				}
			}
		}()
	}
	worker, err := service.Attach(nodes[0], service.Options{})
	if err != nil {
		return err
	}
	caller, err := service.Attach(nodes[siteMembers-1], service.Options{})
	if err != nil {
		return err
	}
	var offered *service.Service
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		command, rest, _ := strings.Cut(lines.Text(), " ")
		switch command {
		case "shout":
			member, text := 0, ""
			if _, err := fmt.Sscan(rest, &member, &text); err != nil {
				return err
			}
			err = nodes[member].Shout(ctx, "CHAT", []byte(text))
		case "serve":
			offered, err = worker.Serve("where", func(context.Context, *service.Request) ([]byte, error) { return []byte(site), nil })
		case "unserve":
			err = offered.Close(ctx)
		case "call":
			answer, err := caller.Call(ctx, "where", nil, service.Idempotent())
			say("answer %s %v", answer, err)
		case "peers":
			say("peers %d %d", len(nodes[0].Peers()), len(nodes[0].PeersByGroup("@bridge/"+site)))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
