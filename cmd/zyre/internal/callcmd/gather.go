package callcmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/servicerules"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxGathered bounds an answer that is printed in one piece.
const maxGathered = 16 << 20

var errTooLarge = service.Fail(413, "the answer has more than 16 MiB: leave out --json and --all to print it as it comes")

// gather returns a whole answer. After a failure, it returns the output that came before.
func (f *callFlags) gather(ctx context.Context, m *service.Mesh, name string, body []byte, opts []service.CallOption) ([]byte, error) {
	if f.idempotent && !f.all {
		return m.Call(ctx, name, body, opts...) // Unlike a stream, it accepts a second try that prints something else.
	}
	var gathered []byte
	for piece, err := range m.Stream(ctx, name, body, opts...) {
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

// callAll calls all nodes that offer a service at once, and prints their answers as they end.
func (f *callFlags) callAll(ctx context.Context, m *service.Mesh, out *console.Printer, name string, body []byte, opts []service.CallOption) error {
	type result struct {
		peer zyre.Peer
		body []byte
		err  error
	}
	began := time.Now()
	peers, refusal := servers(m.Node(), name, body)
	if len(peers) == 0 {
		return cmp.Or(refusal, service.ErrNoInstance)
	}
	results := make(chan result, len(peers))
	for _, peer := range peers {
		go func() {
			r := result{peer: peer}
			r.body, r.err = f.gather(ctx, m, name, body, append(slices.Clone(opts), service.To(peer.ID), service.NoWait()))
			results <- r
		}()
	}
	var failed error
	for range peers {
		r := <-results
		who := console.NameWithID(r.peer.Name, r.peer.ID)
		if r.err == nil || len(r.body) > 0 {
			out.Linef("%s: %s", who, console.Escape(strings.TrimSuffix(string(r.body), "\n")))
		}
		if r.err != nil {
			out.Linef("%s: %s", who, console.Escape(r.err.Error()))
			failed = errors.New("not all nodes have answered")
		}
		out.Object(answerOf(r.peer.ID, r.peer.Name, r.body, r.err, time.Since(began)))
		if err := out.Flush(); err != nil {
			return err
		}
	}
	return failed
}

// answer is an answer as --json prints it.
type answer struct {
	Type   string `json:"type"`
	Peer   string `json:"peer,omitempty"`
	Name   string `json:"name,omitempty"`
	Text   string `json:"text"`
	Body64 []byte `json:"body64,omitempty"`
	Error  string `json:"error,omitempty"`
	Code   int    `json:"code,omitempty"`
	Millis int64  `json:"ms"`
}

func answerOf(peer zyre.ID, name string, body []byte, err error, took time.Duration) answer {
	a := answer{Type: "ANSWER", Name: name, Millis: took.Milliseconds()}
	if peer != (zyre.ID{}) {
		a.Peer = peer.String()
	}
	if a.Text = string(body); !utf8.Valid(body) {
		a.Text, a.Body64 = "", body
	}
	if err != nil {
		a.Type, a.Error = "FAILED", err.Error()
		var failure *service.Failure
		if errors.As(err, &failure) {
			a.Code = failure.Code
		} else if errors.Is(err, access.ErrDenied) {
			a.Code = servicerules.Code
		}
	}
	return a
}
