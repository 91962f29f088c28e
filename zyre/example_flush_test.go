package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// A sender deletes its own copy of some readings only after the receiver's node has acknowledged them.
func ExampleNode_Flush() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cfg := onLoopback()
	cfg.Discard = true // this program reads no events
	cfg.Name = "gateway"
	gateway, err := zyre.Start(ctx, cfg)
	if err != nil {
		log.Fatal(err)
	}
	defer gateway.Close(ctx)
	cfg.Name = "sensor"
	sensor, err := zyre.Start(ctx, cfg)
	if err != nil {
		log.Fatal(err)
	}
	defer sensor.Close(ctx)
	peer, err := sensor.WaitPeer(ctx, "gateway")
	if err != nil {
		log.Fatal(err)
	}

	for _, reading := range []string{"21.5", "21.7"} {
		if err := sensor.Whisper(ctx, peer.ID, []byte(reading)); err != nil {
			log.Fatal(err)
		}
	}
	switch err := sensor.Flush(ctx); {
	case err == nil:
		fmt.Println("delivered")
	case errors.Is(err, zyre.ErrUnconfirmed):
		fmt.Println("send them again:", err)
	default:
		log.Fatal(err)
	}
	// Output: delivered
}
