package rollout

import (
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/zyre"
)

// ArchiveGroup is the group of the receivers that accept hidden names and links. They join it at startup.
const ArchiveGroup = partPrefix + "archive"

// TakesArchives reports whether a peer is in ArchiveGroup.
func TakesArchives(p *zyre.Peer) bool { return slices.Contains(p.Groups, ArchiveGroup) }

// archiveRefusal is the result of the files that a receiver is not asked about, because it would wait for them.
var archiveRefusal = engine.Result{State: engine.Refused, Reason: treeentry.Refusal}

// splitRefused separates the files that a peer can accept from the hidden names and links that it cannot.
func splitRefused(p *zyre.Peer, files []engine.File) (accepted, refused []engine.File) {
	if TakesArchives(p) {
		return files, nil
	}
	for _, f := range files {
		if treeentry.IsHidden(f.Name) || treeentry.IsLinkHex(f.SHA256) {
			refused = append(refused, f)
		} else {
			accepted = append(accepted, f)
		}
	}
	return accepted, refused
}
