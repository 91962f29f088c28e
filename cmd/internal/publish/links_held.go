package publish

import (
	"context"
	"encoding/hex"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/zyre"
)

// A link that cannot be sent is no failure if every receiver has it already, as the adopted copy of a virtualenv has
// its link to the interpreter.

// linkQueryTimeout limits the query to one receiver, which only has to read the links.
const linkQueryTimeout = 30 * time.Second

// A skippedLink is a symbolic link that makes the command fail, unless the receivers have it.
type skippedLink struct {
	name   string // at the receivers
	target string
}

// excuseLinks asks the receivers about the skipped links, and forgets those that all of them have.
func (p *Job) excuseLinks(ctx context.Context, client rollout.One, receivers []zyre.Peer) {
	if len(p.left.links) == 0 || len(receivers) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, linkQueryTimeout)
	defer cancel()
	var isLacking sync.Map // by name
	var queries sync.WaitGroup
	for _, peer := range receivers {
		queries.Go(func() {
			links := p.skippedLinksFor(&peer)
			isHeld := client.HeldLinks(ctx, &peer, links)
			for _, link := range links {
				if !isHeld[link] {
					isLacking.Store(link.Name, true)
				}
			}
		})
	}
	queries.Wait()
	p.left.links = slices.DeleteFunc(p.left.links, func(link skippedLink) bool {
		_, isMissed := isLacking.Load(link.name)
		return !isMissed
	})
}

// skippedLinksFor returns the skipped links in the groups of a peer.
func (p *Job) skippedLinksFor(peer *zyre.Peer) (files []engine.File) {
	for _, group := range p.groupsOf(peer) {
		for _, link := range p.left.links {
			digest := treeentry.LinkDigest(link.target)
			files = append(files, engine.File{Group: group, Name: link.name, SHA256: hex.EncodeToString(digest[:])})
		}
	}
	return files
}

// decisiveReceivers returns the receivers that decide the exit code: the selected ones, or else all that have
// subscribed. It returns nil if one of them cannot be asked.
func (p *Job) decisiveReceivers(node *zyre.Node) (peers []zyre.Peer) {
	var ids []zyre.ID
	if p.expectsDevices() {
		for _, r := range p.tracker.Verdicts() {
			id, _ := zyre.ParseID(r.Peer) // It is empty for a device that is missing.
			ids = append(ids, id)
		}
	} else {
		p.table(func(t *verdict.Table) { ids = t.Receivers() })
	}
	for _, id := range ids {
		peer, isConnected := node.Peer(id)
		if !isConnected {
			return nil
		}
		peers = append(peers, peer)
	}
	return peers
}
