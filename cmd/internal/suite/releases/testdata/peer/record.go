package main

import (
	"context"
	"encoding/json"
	"flag"
	"strings"

	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

var voters = flag.String("voters", "", `the IDs of the voters of the lease "job", separated by commas`)

// count holds the lease for one term, increments the key "count" of its record, and prints the result.
func count(ctx context.Context, node *zyre.Node, out *json.Encoder) {
	var ids []zyre.ID
	for id := range strings.SplitSeq(*voters, ",") {
		ids = append(ids, must(zre.ParseID(id)))
	}
	job := must(lease.Open(must(service.Of(node)), "job", lease.Options{Voters: ids}))
	var n int
	check(job.Run(ctx, func(ctx context.Context, term *lease.Term) error {
		return term.Update(ctx, func(tx *lease.Tx) error {
			n, _ = tx.Get[int]("count")
			n++
			tx.Set("count", n)
			return nil
		})
	}))
	check(out.Encode(map[string]any{"type": "COUNTED", "count": n}))
	check(node.Shutdown(ctx))
}
