package chat_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/chat"
	"github.com/zyremesh/go-zyre/zyre"
)

// start starts a chat in the room TEA, which connects only to the given endpoints. An application omits
// Interface, BeaconPort and Peers, and then discovers its peers automatically.
func start(ctx context.Context, name string, peers ...string) (*chat.Chat, *chat.Conversation) {
	c, err := chat.Start(ctx, zyre.Config{Name: name, Interface: "lo", BeaconPort: -1, Peers: peers}, chat.Options{})
	if err != nil {
		log.Fatal(err)
	}
	room, err := c.Join("TEA")
	if err != nil {
		log.Fatal(err)
	}
	return c, room
}

// Ann writes to an empty room. Bob starts later, and receives her message as history.
func Example() {
	ctx := context.Background()
	ann, room := start(ctx, "ann")
	defer ann.Shutdown(ctx)
	if _, err := room.Say(ctx, "tea at four"); err != nil {
		log.Fatal(err)
	}

	bob, _ := start(ctx, "bob", ann.Node().Endpoints()[0])
	defer bob.Shutdown(ctx)
	for ev, err := range bob.Events(ctx) {
		if err != nil {
			log.Fatal(err)
		}
		if m := ev.Message; ev.Kind == chat.Said || ev.Kind == chat.Synced {
			fmt.Printf("%s in %s: %s\n", m.From, m.Conversation.Room, m.Text)
			break
		}
	}
	// Output: ann in TEA: tea at four
}

// Ann sends a file to Bob alone, and waits until he has it.
func ExampleConversation_SendFile() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "chat")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "menu.txt")
	if err := os.WriteFile(path, []byte("scones\n"), 0o600); err != nil {
		log.Fatal(err)
	}
	ann, _ := start(ctx, "ann")
	defer ann.Shutdown(ctx)
	bob, _ := start(ctx, "bob", ann.Node().Endpoints()[0])
	defer bob.Shutdown(ctx)
	if _, err := ann.Node().WaitPeer(ctx, "bob"); err != nil {
		log.Fatal(err)
	}

	private, err := ann.With("bob")
	if err != nil {
		log.Fatal(err)
	}
	sent, err := private.SendFile(ctx, path)
	if err != nil {
		log.Fatal(err)
	}
	for ev, err := range ann.Events(ctx) {
		if err != nil {
			log.Fatal(err)
		}
		if ev.Message.ID == sent.ID && ev.Message.Delivery == chat.Delivered {
			break
		}
	}

	file, err := bob.Fetch(ctx, sent.ID)
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	fmt.Print(sent.File.Name, ": ")
	io.Copy(os.Stdout, file)
	// Output: menu.txt: scones
}

// History pages back from the latest messages.
func ExampleConversation_History() {
	ctx := context.Background()
	ann, room := start(ctx, "ann")
	defer ann.Shutdown(ctx)
	for _, text := range []string{"a", "b", "c", "d", "e"} {
		if _, err := room.Say(ctx, text); err != nil {
			log.Fatal(err)
		}
	}

	for page := room.History("", 2); len(page) > 0; page = room.History(page[0].ID, 2) {
		for _, m := range page {
			fmt.Print(m.Text)
		}
		fmt.Println()
	}
	// Output:
	// de
	// bc
	// a
}
