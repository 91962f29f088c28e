// Package collector is part of zrelog: it receives the log of a mesh. A [Collector] is a node that
// announces an endpoint in its X-ZRELOG header, to which peers with a zrelog.Reporter connect. It stores
// their records in a [Sink], in batches.
//
//	c, err := collector.Start(ctx, collector.Config{Sink: store})
//	if err != nil {
//		return err
//	}
//	defer c.Close(context.Background())
//
// A mesh can have several collectors, each of which receives all records.
//
// # Backpressure
//
// A Collector does not drop the records that it receives. If the Sink is slow and the queue fills up, it
// stops reading. Each reporter then buffers its newest records, up to the limits in its Options. Records
// have sequence numbers, so the Collector detects missing ones, and stores a Gap record in their place.
//
// Unless Config.Level is set, a Collector tells "zyre log write" which of its lines the Sink has stored.
//
// # Member names
//
// A collector with a roster or a keyring records the member name that belongs to each node's key.
// The reporting node's member name is stored in the attribute nodemember, and that of the peer in
// an ENTER event in peermember. The collector corrects a name that belongs to another key, and
// appends ? to a member name that it cannot verify.
//
// # Goroutines
//
// In addition to those of its node and its own zrelog.Reporter, a Collector runs one goroutine that
// accepts connections, one per reporter that reads, one that calls the Sink, and one that discards
// messages sent to the node.
package collector
