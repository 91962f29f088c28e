package rollout

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// Prepare modifies opt so that the resulting Content stores only the files that its Receiver
// admits. The Content stores no files until NewReceiver is called.
func Prepare(opt *content.Options) { hooks.Of(opt).HasGate = true }

// admit implements hooks.Gate.Admit. It lets a file pass if it is the newest publication.
func (r *Receiver) admit(ctx context.Context, a *hooks.Arrival) error {
	from := engine.Sender{ID: a.Peer, Name: a.PeerName, Key: a.Key, Privacy: engine.Public}
	if !a.IsPublic {
		from.Privacy = r.privateTo(a.Peer, a.Key)
	}
	if a.File.SHA256 == engine.NoContent {
		return r.admitRemoval(ctx, a, from)
	}
	var isAdmitted bool
	r.apply(func() { isAdmitted = r.engine.IsAdmitted(a.File) })
	if !isAdmitted {
		offer, err := r.fetchOffer(ctx, a)
		if err != nil {
			return err
		}
		r.apply(func() { err = r.engine.Admit(a.File, from, offer) })
		if errors.Is(err, engine.ErrPending) {
			return err // FILEMQ requests the file again
		}
		if err != nil {
			return errtext.New(err.Error(), err, filemq.ErrDeclined)
		}
	}
	if !a.IsCommit {
		return nil
	}
	return r.persist()
}

// admitRemoval records that a file gives way to the other kind. Before that, it is asked whether an empty
// directory may take its place. That has no offer, so the publisher's newest one stands for it.
func (r *Receiver) admitRemoval(ctx context.Context, a *hooks.Arrival, from engine.Sender) error {
	if a.IsCommit {
		r.apply(func() { r.engine.Displace(a.File, from) })
		return r.persist()
	}
	offer, err := r.fetchOffer(ctx, a)
	if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code == codeNotFound {
		return nil // it publishes no file, only directories
	}
	if offer == nil {
		return err
	}
	r.apply(func() { err = r.engine.MayDisplace(a.File, *offer) })
	if err != nil {
		return errtext.New(err.Error(), err, filemq.ErrDeclined)
	}
	return nil
}

// outcome tells the inbox what the command has done with a delivered file.
func (r *Receiver) outcome(f hooks.File) (isInstalled, hasFailed bool) {
	r.apply(func() {
		isInstalled = r.engine.IsInstalled(f)
		hasFailed = r.engine.HasCommandFailed(f)
	})
	return isInstalled, hasFailed
}

// fetchOffer asks the publisher of a file for its publication. It returns nil if the publisher does
// not number its publications.
func (r *Receiver) fetchOffer(ctx context.Context, a *hooks.Arrival) (offer *engine.Offer, err error) {
	if !slices.Contains(a.Groups, NumbersGroup) {
		return nil, nil
	}
	body := a.Publication
	if body == nil {
		body, err = r.mesh.Call(ctx, access.ResultsService, Encode(a.File), OnlyTo(engine.Identity{ID: a.Peer, Key: a.Key})...)
	}
	if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code == codeForbidden {
		return nil, errtext.New(failure.Text, filemq.ErrDeclined, access.ErrDenied)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get the publication's sequence number: %w", err)
	}
	if json.Unmarshal(body, &offer) != nil || offer == nil || !offer.IsValid() {
		return nil, errtext.New("the publisher sent a malformed publication", filemq.ErrDeclined)
	}
	return offer, nil
}
