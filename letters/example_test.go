package letters_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"

	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// startBox opens a box on a node that has the box's ID, and connects only to the given endpoints.
// An application omits Interface, BeaconPort and Peers, and then discovers its peers
// automatically.
func startBox(ctx context.Context, path string, peers ...string) (box *letters.Box, endpoint string, stop func()) {
	id, err := letters.NodeID(path)
	if err != nil {
		log.Fatal(err)
	}
	node, err := zyre.Start(ctx, zyre.Config{ID: id, Discard: true, Interface: "lo", BeaconPort: -1, Peers: peers})
	if err != nil {
		log.Fatal(err)
	}
	m, err := service.Attach(node, service.Options{})
	if err != nil {
		log.Fatal(err)
	}
	box, err = letters.Open(m, path, letters.Options{})
	if err != nil {
		log.Fatal(err)
	}
	return box, node.Endpoints()[0], func() {
		node.Shutdown(ctx)
	}
}

// Bob posts a letter while Ann is offline. It arrives when her node starts.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "letters")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	annID, err := letters.NodeID(filepath.Join(dir, "ann.db"))
	if err != nil {
		log.Fatal(err)
	}

	bob, endpoint, stopBob := startBox(ctx, filepath.Join(dir, "bob.db"))
	defer stopBob()
	key, err := bob.Post(ctx, letters.Letter{To: annID, Body: []byte("dinner at eight")})
	if err != nil {
		log.Fatal(err)
	}

	ann, _, stopAnn := startBox(ctx, filepath.Join(dir, "ann.db"), endpoint)
	defer stopAnn()
	err = ann.Receive("inbox", func(_ context.Context, d *letters.Delivery) ([]byte, error) {
		fmt.Printf("Ann reads: %s\n", d.Body)
		return []byte("gladly"), nil
	})
	if err != nil {
		log.Fatal(err)
	}

	answer, err := bob.Answer(ctx, key)
	fmt.Printf("Bob reads: %s %v\n", answer, err)
	// Output:
	// Ann reads: dinner at eight
	// Bob reads: gladly <nil>
}

// The effect of a letter is written together with its receipt, so it happens once even if the
// power fails.
func ExampleDelivery_Begin() {
	ctx := context.Background()
	box, _, stop := startBox(ctx, "shop.db")
	defer stop()
	err := box.Receive("order", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		tx, err := d.Begin(ctx)
		if err != nil {
			return nil, err
		}
		if _, err := tx.Exec("CREATE TABLE IF NOT EXISTS shop_orders(item TEXT)"); err != nil {
			return nil, err
		}
		_, err = tx.Exec("INSERT INTO shop_orders VALUES (?)", string(d.Body))
		return nil, err // The box commits, or rolls back after an error.
	})
	if err != nil {
		log.Fatal(err)
	}
	interrupted, cancel := signal.NotifyContext(ctx, os.Interrupt)
	defer cancel()
	<-interrupted.Done()
}
