package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"

	"github.com/zyremesh/go-zyre/zyre"
)

// Shutdown closes layers in reverse order of opening, and continues after an error. Layers such as
// service.Mesh and shared.Map register themselves.
func ExampleNode_Shutdown() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	cfg := onLoopback()
	cfg.Discard = true // this program reads no events
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		log.Fatal(err)
	}
	node.OnShutdown("database", func(context.Context) error {
		fmt.Println("closing the database")
		return nil
	})
	node.OnShutdown("cache", func(context.Context) error {
		fmt.Println("saving the cache")
		return errors.New("disk full")
	})

	stop() // as if the user had pressed Ctrl-C
	<-ctx.Done()
	fmt.Println(node.Shutdown(ctx))
	// Output:
	// saving the cache
	// closing the database
	// zyre: closing cache: disk full
}
