package rollout

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// The limits of the originals in one request. A publisher adds no more once they have half of maxOriginalsSize.
const (
	maxOriginals     = 2048
	maxOriginalsSize = 512 << 10 // bytes, before compression
)

// packOriginals returns the first few originals as lines of JSON, compressed with gzip, and their number.
func packOriginals(originals []mirror.Original) (packed []byte, n int) {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed) // The level is valid. Most of the text is digests.
	for size := 0; n < min(len(originals), maxOriginals) && size < maxOriginalsSize/2; n++ {
		written, _ := w.Write(append(Encode(originals[n]), '\n')) // Writing to a buffer cannot fail.
		size += written
	}
	_ = w.Close()
	return out.Bytes(), n
}

func unpackOriginals(packed []byte) (originals []mirror.Original, ok bool) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, false
	}
	text, err := io.ReadAll(io.LimitReader(r, maxOriginalsSize+1))
	if err != nil || len(text) > maxOriginalsSize {
		return nil, false
	}
	for line := range bytes.Lines(text) {
		var o mirror.Original
		if len(originals) == maxOriginals || json.Unmarshal(line, &o) != nil {
			return nil, false
		}
		originals = append(originals, o)
	}
	return originals, true
}

// serveMatches responds with one mirror.Match for each original.
func (r *Receiver) serveMatches(ctx context.Context, tree hooks.MirroredTree, req *MirrorRequest) ([]byte, error) {
	originals, ok := unpackOriginals(req.Originals)
	if !ok {
		return nil, service.Fail(codeMalformed, "the list of originals is malformed or too long")
	}
	matches, _, err := tree.Match(ctx, originals, req.IsLast)
	if err != nil {
		return nil, mirrorFailure(ctx, err)
	}
	return matches, nil
}

// MatchCopies names the first few originals below top to a peer that has sent an invitation, and returns their matches.
func (o One) MatchCopies(ctx context.Context, peer engine.Identity, top engine.File, originals []mirror.Original) ([]mirror.Match, error) {
	packed, n := packOriginals(originals)
	body := Encode(Request{Mirror: &MirrorRequest{Group: top.Group, Top: top.Name, Originals: packed, IsLast: n == len(originals)}})
	matches, err := o.mesh.Call(ctx, access.ResultsService, body, OnlyTo(peer)...)
	if err == nil && len(matches) != n {
		return nil, service.Fail(codeMalformed, "malformed response")
	}
	return matches, err
}
