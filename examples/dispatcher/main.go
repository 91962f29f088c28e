// Command dispatcher queues orders, and assigns each to exactly one robot. Run it on two machines, with the IDs of the
// voters of the lease "orders" as its arguments. The holder serves calls, and the other stands by.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// These limits keep the record below 8 MiB.
const (
	maxText    = 64   // bytes in an ID or an item
	maxWaiting = 5000 // orders in the queue
	maxResults = 5000 // requests whose results are stored; an older one would run again
)

// A request has a unique ID. If a call fails, the caller repeats it with the same ID.
type request struct{ ID, Item string }

// An order is the result of a request. Its Number is 0 if the queue was full or empty.
type order struct {
	Number int
	Item   string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string) (err error) {
	voters := make([]zyre.ID, len(args))
	for i, arg := range args {
		if voters[i], err = zyre.ParseID(arg); err != nil {
			return err
		}
	}
	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	m, err := service.Of(node)
	if err != nil {
		return err
	}
	l, err := lease.Open(m, "orders", lease.Options{Voters: voters})
	if err != nil {
		return err
	}
	return l.Run(ctx, func(ctx context.Context, term *lease.Term) error {
		for name, f := range map[string]func(*lease.Tx, request) order{"orders.add": add, "orders.take": take} {
			svc, err := m.Serve(name, once(term, f))
			if err != nil {
				return err
			}
			defer svc.Close(context.WithoutCancel(ctx)) // Running calls finish first.
		}
		<-ctx.Done()
		return nil
	})
}

// once returns a handler that runs f once for each ID, even if the retry reaches another dispatcher.
func once(term *lease.Term, f func(*lease.Tx, request) order) service.Handler {
	return service.Func(func(ctx context.Context, r request) (result order, err error) {
		if r.ID == "" || len(r.ID) > maxText || len(r.Item) > maxText {
			return result, service.Fail(400, fmt.Sprint("an ID is required; it and the item may have ", maxText, " bytes"))
		}
		err = term.Update(ctx, func(tx *lease.Tx) error {
			var isRetry bool
			if result, isRetry = tx.Get[order]("result/" + r.ID); isRetry {
				return nil
			}
			result = f(tx, r)
			tx.Set("result/"+r.ID, result)

			// The IDs form a ring, in which each new one evicts the oldest.
			slot, _ := tx.Get[int]("slot")
			if oldest, exists := tx.Get[string](fmt.Sprint("id/", slot)); exists {
				tx.Delete("result/" + oldest)
			}
			tx.Set(fmt.Sprint("id/", slot), r.ID)
			tx.Set("slot", (slot+1)%maxResults)
			return nil
		})
		return result, err
	})
}

// add appends an order to the queue.
func add(tx *lease.Tx, r request) order {
	added, _ := tx.Get[int]("added")
	if taken, _ := tx.Get[int]("taken"); added-taken >= maxWaiting {
		return order{}
	}
	tx.Set("added", added+1)
	tx.Set(fmt.Sprint("order/", added+1), r.Item)
	return order{added + 1, r.Item}
}

// take assigns the oldest order to the caller.
func take(tx *lease.Tx, _ request) order {
	taken, _ := tx.Get[int]("taken")
	item, exists := tx.Get[string](fmt.Sprint("order/", taken+1))
	if !exists {
		return order{}
	}
	tx.Set("taken", taken+1)
	tx.Delete(fmt.Sprint("order/", taken+1))
	return order{taken + 1, item}
}
