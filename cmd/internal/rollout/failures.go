package rollout

import (
	"cmp"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// refuse adds a failure to the inventory, unless the rules forbid the caller to publish that name.
// Otherwise, any member could raise an alert about any device.
func (r *Receiver) refuse(call *service.Request, f engine.File, privacy engine.Privacy, reason string) {
	isValid := len(f.SHA256) <= len(engine.NoContent) && len(f.Group)+len(f.Name) <= maxRefusedName
	if !isValid || !hooks.Guard(r.node).Allows(call.CallerKey, access.Publish, f.Name) {
		return
	}
	switch err := r.inbox.Expects(call.Caller, call.CallerKey, f); {
	case err == nil:
		r.apply(func() { r.engine.Refuse(f, privacy, reason) })
	case !errors.Is(err, zyre.ErrUnknownPeer): // a caller that has left is told of no failure
		r.apply(func() { r.engine.Decline(f, privacy, reason) })
	}
}

// maxRefusedName limits the name and group of a rejected file, in bytes, because nothing else has checked them.
const maxRefusedName = 4096

// NoteOffer records the result of an offer, as "zyre publish --to" makes them. refusal is empty if the file
// is in the inbox.
func (r *Receiver) NoteOffer(call *service.Request, refusal string) {
	var offer struct{ File, SHA256 string }
	if json.Unmarshal(call.Body, &offer) != nil || offer.File == "" {
		return
	}
	file := engine.File{Name: offer.File, SHA256: offer.SHA256}
	if refusal == "" {
		r.apply(func() { r.engine.Confirm(file) })
		return
	}
	r.refuse(call, file, r.privateTo(call.Caller, call.CallerKey), refusal)
	r.persistOrWarn()
}

// noteDirs records the result of an offer of empty directories. refusal is empty if all of them exist, and
// otherwise quotes the name of the first one that does not.
func (r *Receiver) noteDirs(call *service.Request, names []struct{ Name string }, refusal string) {
	for _, dir := range names {
		file := engine.File{Name: dir.Name}
		if strings.HasPrefix(dir.Name, "@") {
			_, file.Name, _ = strings.Cut(dir.Name, "/") // the rules do not cover the group
		}
		if refusal == "" {
			r.apply(func() { r.engine.Confirm(file) })
		} else if strings.Contains(refusal, strconv.Quote(file.Name)) || len(names) == 1 {
			r.refuse(call, file, r.privacyOf(call.Caller, true), refusal)
		}
	}
}

// noteTakenName records a failed transfer to a name that its sender may publish, but cannot replace. No
// publication is accepted for such a name, and a publisher that does not expect the device sends no query.
func (r *Receiver) noteTakenName(ev *content.Event) {
	file := fileOf(ev)
	sender, _ := r.node.Peer(ev.Peer) // If it has left, it may publish nothing.
	isFile := !ev.File.Deleted && !ev.File.SHA256.IsZero()
	if isFile && r.inbox.Shows(ev.Peer, console.KeyOf(r.node, sender.Headers), file) && !r.inbox.MayReplace(ev.Peer, file) {
		privacy := r.privacyOf(ev.Peer, false)
		r.apply(func() { r.engine.Refuse(file, privacy, console.WithoutPackages(ev.Reason)) })
	}
}

// list returns the whole inventory.
func (r *Receiver) list() (l engine.Listing) {
	var delivered []engine.Item
	for _, receipt := range r.inbox.Receipts() {
		var item engine.Item
		r.apply(func() { item = r.engine.Describe(receipt.File) })
		switch {
		case receipt.IsPublic:
			item.Privacy = engine.Public
		case !receipt.IsInherited:
			item.Privacy = engine.PrivateTo(receipt.Key, receipt.Origin)
		}
		delivered = append(delivered, item)
	}
	r.apply(func() { l = r.engine.List(delivered) })
	return l
}

// compareItems orders files by name. A version that is not stored follows the one that is.
func compareItems(a, b engine.Item) int {
	return cmp.Or(
		cmp.Compare(a.Group, b.Group), cmp.Compare(a.Name, b.Name), order.FalseFirst(a.NotStored, b.NotStored),
		cmp.Compare(a.SHA256, b.SHA256), cmp.Compare(a.Reason, b.Reason),
	)
}
