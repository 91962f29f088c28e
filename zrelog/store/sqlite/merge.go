package sqlite

import (
	"context"
	"math/bits"
	"slices"

	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Each page of a result decodes all blocks that cover its time. If records do not arrive in the order of their times, as
// when several files are imported, blocks pile up. A pile of pileSize blocks that cover about the same period is
// therefore merged into consecutive ones. A record is rewritten once for each such factor by which the overlap shrinks.
const pileSize = 8

// widestPile returns the pile with the longest period among the blocks that overlap within, or nil.
func (w *writer) widestPile(ctx context.Context, within *block.Block) (widest []part, err error) {
	type class struct {
		kind      block.Kind
		magnitude int // the number of bits in the period
	}
	latest := map[class][]part{}
	const list = "SELECT id, kind, oldest, newest FROM blocks INDEXED BY blocks_newest WHERE newest >= ? AND oldest <= ? AND oldest < newest ORDER BY newest"
	magnitude := 0
	err = w.view().Each(ctx, list, []any{within.Oldest, within.Newest}, func(row tables.Row) error {
		var p part
		if err := row.Scan(&p.id, &p.Kind, &p.Oldest, &p.Newest); err != nil || w.damaged[p.id] {
			return err
		}
		period := p.Newest - p.Oldest
		c := class{p.Kind, bits.Len64(uint64(period))}
		pile := append(latest[c], p)
		pile = pile[max(len(pile)-pileSize, 0):]
		latest[c] = pile
		if len(pile) == pileSize && p.Newest-pile[0].Newest <= period/2 && c.magnitude > magnitude {
			widest = pile
			magnitude = c.magnitude
		}
		return nil
	})
	return widest, err
}

// mergePile merges one pile that overlaps within, and reports whether to try another. A failure only leaves reading slower, and
// the next Append reports its cause.
func (s *Store) mergePile(ctx context.Context, within *block.Block) bool {
	var pile []part
	var hasFoundDamage bool
	err := s.write(ctx, func(ctx context.Context, w *writer) (err error) {
		pile, err = w.widestPile(ctx, within)
		if err != nil || pile == nil {
			return err
		}
		w.addsRecords = true // It must leave the reserve to Prune.
		ids := map[int64]bool{}
		for _, p := range pile {
			ids[p.id] = true
		}
		err = w.rewriteWithout(ctx, ids, nil)
		hasFoundDamage = slices.ContainsFunc(pile, func(p part) bool { return w.damaged[p.id] })
		return err
	})
	return err == nil && pile != nil || hasFoundDamage
}
