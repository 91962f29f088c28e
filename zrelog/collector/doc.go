// Package collector is part of zrelog: it receives the log of a mesh. A Collector is a node with
// the header X-ZRELOG. Peers with a reporter connect to the endpoint in it: see package zrelog. The
// Collector stores the records in a Sink, in batches.
//
//	c, err := collector.Start(ctx, collector.Config{Sink: store})
//	if err != nil {
//		return err
//	}
//	defer c.Close(context.Background())
//
// A mesh can have several collectors. Each gets all records.
//
// A Collector drops nothing. If the Sink is slow, the Collector stops reading when its
// queue is full. Each reporter then keeps its newest records, as many as its Options
// allow. Reporters number their records, so the Collector finds missing ones, and stores
// a record with event Gap in their place.
//
// Beside those of its node, a Collector has one goroutine that accepts connections, one
// that reads from each reporter, one that calls the Sink, one that drops messages to the
// node, and those of its own zrelog.Reporter.
package collector
