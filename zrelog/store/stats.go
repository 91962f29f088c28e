package store

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// Stats contains statistics about the records in a store.
type Stats struct {
	Records int64
	// Lost is the number of missing records, according to the Gap records.
	Lost int64
	// Bytes is the size of the store, without its free space.
	Bytes int64
	// Oldest and Newest are the times of the first and the last record; zero if there is
	// none.
	Oldest, Newest time.Time
	// Levels, Events and Nodes count records, omitting zero counts. In Nodes, the zero ID stands
	// for records that arrived as LOGs.
	Levels map[zrelog.Level]int64
	Events map[zrelog.Event]int64
	Nodes  map[zre.ID]int64
}

// Totals is like s.Stats, but only Records, Bytes, Oldest and Newest are sure to be set. It is much
// faster on a large log if s has a method Totals, as the SQLite and PostgreSQL stores do.
func Totals(ctx context.Context, s Store) (Stats, error) {
	if quick, ok := s.(interface {
		Totals(context.Context) (Stats, error)
	}); ok {
		return quick.Totals(ctx)
	}
	return s.Stats(ctx)
}

// Node describes a node in the log.
type Node struct {
	ID zre.ID
	// Name is the last reported name, by the node itself or by a peer.
	Name string
	// Reporter is true if the node itself has reported.
	Reporter bool
}
