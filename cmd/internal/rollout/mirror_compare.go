package rollout

import (
	"context"
	"encoding/binary"
	"encoding/json"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// serveSums responds with the sums of a tree, or with nothing if they have the expected total.
func serveSums(ctx context.Context, tree hooks.MirroredTree, total uint64) ([]byte, error) {
	sums, err := tree.Sums(ctx)
	switch {
	case err != nil:
		return nil, mirrorFailure(ctx, err)
	case sums.Total() == total:
		return nil, nil
	}
	return binary.Append(nil, binary.BigEndian, sums)
}

// serveFindings responds with one mirror.Finding for each original.
func serveFindings(ctx context.Context, tree hooks.MirroredTree, packed []byte) ([]byte, error) {
	originals, ok := unpackOriginals(packed)
	if !ok {
		return nil, service.Fail(codeMalformed, "the list of originals is malformed or too long")
	}
	findings, err := tree.Examine(ctx, originals)
	if err != nil {
		return nil, mirrorFailure(ctx, err)
	}
	return findings, nil
}

// A Comparer asks a peer that TakesMirrors about its copy of one directory. None of its requests changes that.
type Comparer struct {
	Mesh *service.Mesh
	Peer engine.Identity
	Top  engine.File
}

func (c Comparer) call(ctx context.Context, req *MirrorRequest) ([]byte, error) {
	req.Group = c.Top.Group
	req.Top = c.Top.Name
	return c.Mesh.Call(ctx, access.ResultsService, Encode(Request{Mirror: req}), OnlyTo(c.Peer)...)
}

// HasOtherSource reports whether the peer knows that its copy comes from another MirrorRequest.Source.
func (c Comparer) HasOtherSource(ctx context.Context, source string) (bool, error) {
	var answer sourceAnswer
	body, err := c.call(ctx, &MirrorRequest{Source: source, IsTrial: true})
	if err == nil && json.Unmarshal(body, &answer) != nil {
		err = service.Fail(codeMalformed, "malformed response")
	}
	return answer.IsOther, err
}

// IsSource reports whether the peer's tree is the directory with this disk.Identity.
func (c Comparer) IsSource(ctx context.Context, identity string) (bool, error) {
	body, err := c.call(ctx, &MirrorRequest{Identity: identity, IsTrial: true})
	return mirror.Invitation(body) == mirror.IsSource, err
}

// Sums returns the sums of the caller's copies, or nil if they have the expected total.
func (c Comparer) Sums(ctx context.Context, expected uint64) (*mirror.Sums, error) {
	body, err := c.call(ctx, &MirrorRequest{Total: &expected})
	if err != nil || len(body) == 0 {
		return nil, err
	}
	var sums mirror.Sums
	if _, err := binary.Decode(body, binary.BigEndian, &sums); err != nil {
		return nil, service.Fail(codeMalformed, "malformed response")
	}
	return &sums, nil
}

// Copies returns the caller's copies in some buckets, or all of them if there are none.
func (c Comparer) Copies(ctx context.Context, buckets []byte) (Copies, error) {
	req := &MirrorRequest{Group: c.Top.Group, Top: c.Top.Name, Disks: Encode(mirror.Disks{}), IsTrial: true, Buckets: buckets}
	list, _, err := One{client{mesh: c.Mesh}}.listCopies(ctx, c.Peer, req)
	return list, err
}

// Examine returns what the peer has in the place of each original. It reads a file only if the original has a digest.
func (c Comparer) Examine(ctx context.Context, originals []mirror.Original) (all []mirror.Finding, err error) {
	for len(all) < len(originals) {
		packed, n := packOriginals(originals[len(all):])
		findings, err := c.call(ctx, &MirrorRequest{Originals: packed, IsTrial: true})
		if err != nil {
			return nil, err
		}
		if len(findings) != n {
			return nil, service.Fail(codeMalformed, "malformed response")
		}
		all = append(all, findings...)
	}
	return all, nil
}
