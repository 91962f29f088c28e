package doctor

import (
	"fmt"
	"maps"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/zyre"
)

// duplicateIDs contains the finding for each ID that a peer has seen two nodes use. It has at most
// diagnosis.MaxViewPeers entries.
type duplicateIDs map[zyre.ID]zyre.Finding

// handleEvent collects the lists that peers send.
func (d duplicateIDs) handleEvent(ev *zyre.Event) {
	if ev.Kind != zyre.Whisper || len(ev.Frames) != 2 || string(ev.Frames[0]) != diagnosis.DuplicatesFormat {
		return
	}
	duplicates, _ := diagnosis.DecodeView(ev.Frames[1]) // a malformed list is empty
	for _, p := range duplicates[:min(len(duplicates), diagnosis.MaxViewPeers-len(d))] {
		text := fmt.Sprintf("%s sees two nodes with the ID %.6s, %s.", console.NameWithID(ev.Name, ev.Peer), p.ID.String(), p.Endpoint)
		d[p.ID] = zyre.Finding{Severity: zyre.Problem, Code: diagnosis.DuplicateIDCode, Peer: p.ID, Text: text, Advice: diagnosis.DuplicateIDAdvice}
	}
}

// conclude adds the findings for the IDs that this node has not detected itself. They come first, because
// they explain others.
func (d duplicateIDs) conclude(r *zyre.Report) {
	for _, f := range r.Findings {
		if f.Code == diagnosis.DuplicateIDCode {
			delete(d, f.Peer)
		}
	}
	byID := func(a, b zyre.Finding) int { return slices.Compare(a.Peer[:], b.Peer[:]) }
	found := slices.Collect(maps.Values(d))
	order.Sort(found, byID)
	r.Findings = slices.Insert(r.Findings, 0, found...)
}
