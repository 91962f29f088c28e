package rollout

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// HeldLinks returns those symbolic links that a peer confirms to have already. They need not be published, because the
// query makes no offer. A peer that does not answer has confirmed none.
func (o One) HeldLinks(ctx context.Context, p *zyre.Peer, links []engine.File) map[engine.File]bool {
	isHeld := map[engine.File]bool{}
	if !HasInbox(p) {
		return isHeld
	}
	for files := range slices.Chunk(links, engine.MaxFiles) {
		body, _ := json.Marshal(Request{Run: o.runID, Files: files}) // It consists of strings.
		for piece, err := range o.mesh.Stream(ctx, access.ResultsService, body, OnlyTo(Identify(o.mesh.Node(), p))...) {
			var updates []engine.Update
			if err != nil || UnmarshalChecked(piece, new(ShortList), &updates) != nil {
				return isHeld
			}
			for _, u := range updates {
				if u.State == engine.OK && u.Index >= 0 && u.Index < len(files) {
					isHeld[files[u.Index]] = true
				}
			}
			break // Later pieces would report a delivery, for which the receiver waits in vain.
		}
	}
	return isHeld
}
