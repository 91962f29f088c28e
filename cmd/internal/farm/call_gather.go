package farm

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxGathered limits an answer that is buffered in memory.
const maxGathered = 16 << 20

var errTooLarge = service.Fail(413, "the answer is more than 16 MiB long: omit --json and --all to stream it")

// Gather makes the call and returns the complete answer. If the call fails, it also returns the
// output that was received until then.
func (r *callRequest) Gather(ctx context.Context, opts []service.CallOption) ([]byte, error) {
	if r.Idempotent && !r.All {
		return r.Mesh.Call(ctx, r.Service, r.Body, opts...) // Unlike Stream, Call accepts a retry whose output differs from the first attempt's.
	}
	var gathered []byte
	for piece, err := range r.Mesh.Stream(ctx, r.Service, r.Body, opts...) {
		if err != nil {
			return gathered, err
		}
		if len(gathered)+len(piece) > maxGathered {
			return nil, errTooLarge
		}
		gathered = append(gathered, piece...)
	}
	return gathered, nil
}

// A callAnswer is the outcome of the call to one instance.
type callAnswer struct {
	Peer zyre.Peer
	Body []byte
	Err  error
}

// GatherAll calls all instances concurrently. The sequence yields their answers in order of arrival.
// It first warns of the expected devices that it will not call.
func (r *callRequest) GatherAll(ctx context.Context, opts []service.CallOption) (iter.Seq[callAnswer], error) {
	peers, refusal := r.instances(r.Body)
	if len(peers) == 0 {
		return nil, cmp.Or(refusal, service.ErrNoInstance)
	}
	r.warnOfUnreached(peers)
	answers := make(chan callAnswer, len(peers))
	for _, peer := range peers {
		go func() {
			a := callAnswer{Peer: peer}
			a.Body, a.Err = r.Gather(ctx, append(slices.Clone(opts), service.To(peer.ID), service.NoWait()))
			answers <- a
		}()
	}
	return func(yield func(callAnswer) bool) {
		for range peers {
			if !yield(<-answers) {
				return
			}
		}
	}, nil
}
