package content

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// departures contains the clients that are closing. They still store what has arrived, which takes long on a slow
// disk. A publisher that connects meanwhile must not be told that the inbox has the versions that they will replace.
// The zero value is ready, and safe for concurrent use.
type departures struct {
	clients sync.Map // for each *filemq.Client, a channel that is closed once it has
}

// add adds a client. Call closed when its Close has returned.
func (d *departures) add(client *filemq.Client) (closed func()) {
	done := make(chan struct{})
	d.clients.Store(client, done)
	return func() {
		d.clients.Delete(client)
		close(done)
	}
}

// pending returns the result of hooks.FileClient.Pending for all clients, by name in the inbox.
func (d *departures) pending() map[string]filemq.SHA256 {
	all := map[string]filemq.SHA256{}
	for client := range d.clients.Range {
		for path, next := range hooks.Of(client.(*filemq.Client)).Pending() {
			addVersion(all, strings.TrimPrefix(path, "/"), next)
		}
	}
	return all
}

// addVersion adds the digest of a version that is on its way. Different ones add up to zero, which matches no content.
func addVersion(all map[string]filemq.SHA256, name string, next filemq.SHA256) {
	if other, isKnown := all[name]; isKnown && other != next {
		next = filemq.SHA256{}
	}
	all[name] = next
}

// await waits for the clients that have yet to change a name with this prefix, or until ctx is done.
func (d *departures) await(ctx context.Context, prefix string) {
	for client, done := range d.clients.Range {
		paths := slices.Collect(maps.Keys(hooks.Of(client.(*filemq.Client)).Pending()))
		if !slices.ContainsFunc(paths, func(path string) bool { return strings.HasPrefix(path, "/"+prefix) }) {
			continue
		}
		select {
		case <-done.(chan struct{}):
		case <-ctx.Done():
		}
	}
}
