package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

var role = flag.String("role", "", `"server" or "caller" of a rolling restart, until the input ends, or "holder" of a lease`)

var endpoints = []string{"orders.place", "orders.pay", "orders.cancel", "stock"}

// serve offers the endpoints. Its shutdown has less time than they would need one after the other.
func serve(node *zyre.Node) {
	m := must(service.Of(node))
	for _, name := range endpoints {
		must(m.Serve(name, func(ctx context.Context, r *service.Request) ([]byte, error) {
			select {
			case <-time.After(2 * time.Second):
				return r.Body, nil
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}))
	}
	must(io.Copy(io.Discard, os.Stdin))
	ctx, cancel := context.WithTimeout(context.Background(), 6*time.Second)
	defer cancel()
	check(node.Shutdown(ctx))
}

// call keeps all endpoints busy, and exits if a call fails. It reports the first answer of each instance.
func call(node *zyre.Node, out *json.Encoder) {
	m := must(service.Of(node))
	isOver := make(chan struct{})
	go func() {
		defer close(isOver)
		must(io.Copy(io.Discard, os.Stdin))
	}()
	var calls sync.WaitGroup
	defer calls.Wait()
	var seen sync.Map
	for i := 0; ; i++ {
		select {
		case <-isOver:
			return
		case <-time.After(50 * time.Millisecond):
		}
		calls.Go(func() {
			var by zyre.ID
			opts := []service.CallOption{service.AnsweredBy(&by)}
			if i%3 == 0 {
				opts = append(opts, service.Key(fmt.Sprintf("%016d", i)))
			}
			must(m.Call(context.Background(), endpoints[i%len(endpoints)], nil, opts...))
			if _, again := seen.LoadOrStore(by, true); !again {
				check(out.Encode(map[string]string{"type": "ANSWERED", "peer": by.String()}))
			}
		})
	}
}
