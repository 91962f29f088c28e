package content_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

// Bob publishes a note, and Alice receives it. The nodes connect on this machine without beacons.
func ExampleAttach() {
	ctx := context.Background()
	alice, err := zyre.Start(ctx, zyre.Config{Name: "alice", Discard: true, Interface: "lo", BeaconPort: -1})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer alice.Close(ctx)
	bob, err := zyre.Start(ctx, zyre.Config{Name: "bob", Discard: true, Interface: "lo", BeaconPort: -1, Peers: alice.Endpoints()[:1]})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer bob.Close(ctx)
	inbox, err := os.MkdirTemp("", "inbox")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(inbox)

	delivered := make(chan content.Event)
	to, err := content.Attach(alice, content.Options{Inbox: inbox, Notify: func(ev content.Event) {
		if ev.Kind == content.Delivered {
			delivered <- ev
		}
	}})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer to.Close(ctx)
	from, err := content.Attach(bob, content.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer from.Close(ctx)
	if err := from.PublishReader(strings.NewReader("See you at nine.\n"), "notes/tonight"); err != nil {
		fmt.Println(err)
		return
	}

	ev := <-delivered
	text, err := os.ReadFile(filepath.Join(inbox, "notes", "tonight"))
	fmt.Printf("%s from %s: %s %v\n", ev.File.Path, ev.Name, text, err)
	// Output:
	// notes/tonight from bob: See you at nine.
	//  <nil>
}
