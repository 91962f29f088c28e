package rollout

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"syscall"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// serveQuery is the handler of the service. It sends the results of all files, and then each change.
func (r *Receiver) serveQuery(ctx context.Context, call *service.Request) ([]byte, error) {
	req, err := parseRequest(call.Body)
	if err != nil {
		return nil, service.Fail(codeMalformed, err.Error())
	}
	if req.Dirs != nil {
		return r.serveDirs(ctx, call, req.Dirs)
	}
	if req.Fetch != 0 {
		return nil, r.serveFetch(ctx, call, req.Fetch)
	}
	if req.Inventory && req.Snapshot {
		return r.serveSnapshot(ctx, call, req.Known)
	}
	if req.Inventory {
		return r.serveInventory(ctx, call, req.Origin)
	}
	updated := make(chan struct{}, 1)
	q, err := r.openQuery(call, req, updated)
	if err != nil {
		return nil, service.Fail(codeMalformed, err.Error())
	}
	defer r.closeQuery(q)
	for i := range req.Files {
		var check *engine.Check
		r.apply(func() { check = r.engine.Examine(q, i) })
		if check != nil {
			var description []byte
			if i < len(req.Attributes) {
				description = req.Attributes[i]
			}
			found := r.inspect(ctx, call.Caller, check.File, description) // hashes the file, so not under the lock
			r.apply(func() { r.engine.Checked(check, found) })
		}
	}
	for isClosing := false; ; {
		updates, isComplete := r.takeUpdates(q)
		r.markDisplaced(req.Files, updates)
		r.persistOrWarn()
		piece := Encode(updates)
		if isComplete || isClosing {
			return piece, nil
		}
		if err := call.Send(ctx, piece); err != nil {
			return nil, err
		}
		select {
		case <-updated:
		case <-r.closing.Done():
			isClosing = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// openQuery checks the caller's permission for each file, and registers the query. The service
// itself is open to every peer, so this is its only access control.
func (r *Receiver) openQuery(call *service.Request, req Request, updated chan struct{}) (q *engine.Query, err error) {
	sender := engine.Sender{ID: call.Caller, Name: lookup.CallerName(r.node, call.Caller, call.CallerKey), Key: call.CallerKey}
	sender.IsNumbered = len(req.Offers) > 0
	if i := slices.IndexFunc(req.Offers, func(o *engine.Offer) bool { return o != nil }); i >= 0 {
		r.noteClaim(call.Caller, req.Offers[i].Claim)
	}
	sender.Privacy = r.privacyOf(call.Caller, true)
	asked := make([]engine.Asked, len(req.Files))
	for i, file := range req.Files {
		asked[i].File = file
		if err := r.inbox.Expects(call.Caller, call.CallerKey, file); err != nil {
			asked[i].Declined = console.WithoutPackages(err.Error())
			if req.Expected {
				r.refuse(call, file, sender.Privacy, asked[i].Declined)
			}
		} else if len(req.Offers) > 0 && r.inbox.MayReplace(call.Caller, file) {
			asked[i].Offer = req.Offers[i]
		}
	}
	r.apply(func() {
		q, err = r.engine.Open(req.Run, sender, asked)
		if err == nil {
			q.OrderOnly = req.OrderOnly
			q.IsPreview = req.OrderOnly && req.Expected
			q.Reinstall = req.Reinstall
			r.updated[q] = updated
		}
	})
	if err == nil && sender.Privacy == engine.Public {
		r.notePublic(call.Caller, asked)
	}
	return q, err
}

// inspect looks for a file on the disk.
func (r *Receiver) inspect(ctx context.Context, from zyre.ID, file engine.File, description []byte) (found engine.Finding) {
	var err error
	found.Intact, err = r.inbox.Has(ctx, from, file, description)
	if err != nil && ctx.Err() == nil && !errors.Is(err, zyre.ErrUnknownPeer) { // otherwise, the publisher has left
		found.Problem = console.WithoutPackages(err.Error()) + Advice(err)
	}
	if !found.Intact && r.command != nil {
		_, err := r.finder.Lstat(r.inbox.Path(file))
		found.Missing = errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
	}
	return found
}

func (r *Receiver) takeUpdates(q *engine.Query) (updates []engine.Update, isComplete bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case <-r.updated[q]: // a stale signal would cause an empty piece
	default:
	}
	return q.TakeUpdates()
}

func (r *Receiver) closeQuery(q *engine.Query) {
	var connected []zyre.ID
	for _, p := range r.node.Peers() {
		connected = append(connected, p.ID)
	}
	r.apply(func() {
		r.engine.Close(q, connected)
		delete(r.updated, q)
	})
}
