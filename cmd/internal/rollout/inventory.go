package rollout

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

const (
	// maxInventory is the number of files that are read from the inventory of one receiver.
	maxInventory = 100_000
	// maxListings limits the inventories that are being sent, because each has a copy of all receipts.
	maxListings = 16
)

var errLongInventory = fmt.Errorf("the receiver has more than %d files", maxInventory)

// Inventory lists files of a receiver. Each part of the streamed response has the same form.
type Inventory struct {
	Files  []engine.Item `json:"files"`
	Hidden int           `json:"hidden,omitempty"` // number of files that the caller may not publish there, and PrivateFailed
	// Private is the number of files that are not named because others have sent them by --to or a mirror, and
	// PrivateFailed is how many of those have failed.
	Private       int `json:"private,omitempty"`
	PrivateFailed int `json:"private_failed,omitempty"`
	// Running is the version that the device is running, or empty if that is unknown or hidden. It is untrusted text.
	Running string `json:"running,omitempty"`
	// Fallback is the result of engine.Trail.Fallback on the device.
	Fallback engine.Lag `json:"fallback,omitempty"`

	Arriving    int  `json:"arriving,omitempty"` // number of accepted versions that have neither arrived nor failed
	HasUnlisted bool `json:"unlisted,omitempty"` // the receiver has refused more versions than it lists
	IsUnsaved   bool `json:"unsaved,omitempty"`  // it cannot write to its disk, so it may have forgotten failures
}

// serveInventory lists the files that the caller would be allowed to replace, except the private ones of others.
func (r *Receiver) serveInventory(ctx context.Context, call *service.Request, origin string) ([]byte, error) {
	caller, _ := r.node.Peer(call.Caller) // If it has left, the call is canceled.
	owner := fairshare.OwnerAt(call.CallerKey, caller.Endpoint)
	if !r.listings.add(owner, 1, maxListings) {
		return nil, service.ErrBusy
	}
	defer r.listings.add(owner, -1, maxListings)
	isShown := func(f engine.File) bool { return r.inbox.Shows(call.Caller, call.CallerKey, f) }
	all := r.inventoryFor(r.list(), viewer{key: call.CallerKey, own: engine.PrivateTo(call.CallerKey, origin), isShown: isShown})
	order.Sort(all.Files, compareItems)
	for files := range slices.Chunk(all.Files, engine.MaxFiles) {
		if err := call.Send(ctx, Encode(Inventory{Files: files})); err != nil {
			return nil, err
		}
	}
	all.Files = []engine.Item{}
	all.Running, all.Fallback = r.runningFor(call)
	all.IsUnsaved = r.persist() != nil
	return Encode(all), nil
}

// FetchInventory asks a receiver for its files. The peer must satisfy KeepsOrder. progressed is
// called for each part of the response.
func FetchInventory(ctx context.Context, m *service.Mesh, peer engine.Identity, progressed func()) (all Inventory, err error) {
	req := Request{Inventory: true}
	if m.Node().Curve() == nil {
		ledger, _ := new(ledgerFile).peek() // A user without one has sent no files.
		req.Origin = ledger.Sender()
	}
	for body, err := range m.Stream(ctx, access.ResultsService, Encode(req), OnlyTo(peer)...) {
		if err != nil {
			return all, err
		}
		if len(body) == 0 {
			continue
		}
		var piece Inventory
		var lists struct{ Files ShortList }
		if err := UnmarshalChecked(body, &lists, &piece); err != nil {
			return all, fmt.Errorf("malformed response: %w", err)
		}
		if len(all.Files)+len(piece.Files) > maxInventory {
			return all, errLongInventory
		}
		all.Files = append(all.Files, piece.Files...)
		all.Hidden += piece.Hidden
		all.Private += piece.Private
		all.PrivateFailed += piece.PrivateFailed
		all.Arriving = max(all.Arriving, piece.Arriving)
		all.HasUnlisted = all.HasUnlisted || piece.HasUnlisted
		all.IsUnsaved = all.IsUnsaved || piece.IsUnsaved
		all.Running = cmp.Or(engine.CleanLabel(piece.Running), all.Running)
		all.Fallback = max(all.Fallback, piece.Fallback)
		progressed()
	}
	return all, nil
}

// ItemsByName groups items by the names of their files.
func ItemsByName(items []engine.Item) map[string][]engine.Item {
	byName := map[string][]engine.Item{}
	for _, item := range items {
		byName[item.Name] = append(byName[item.Name], item)
	}
	return byName
}
