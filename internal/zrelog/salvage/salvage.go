// Package salvage is part of zrelog: it lets a reader use the intact records of a log, and report the damaged
// ones afterwards.
package salvage

import (
	"context"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/zrelog/store"
)

// Store is a view of a log that collects the damage of all its queries. It is safe for concurrent use.
type Store struct {
	store.Store

	mu      sync.Mutex
	damaged store.DamageError
}

// Query implements store.Store. The page lists no damage, so that store.All ends without an error.
func (s *Store) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	page, err := s.Store.Query(ctx, f)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.damaged.Add(page.Damaged)
	page.Damaged = nil
	return page, err
}

// Damaged returns what the queries have skipped so far.
func (s *Store) Damaged() store.DamageError {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.damaged)
}
