package farm

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// callAll calls all instances of a service concurrently, and prints their answers as they arrive.
func callAll(ctx context.Context, req *callRequest, out *console.Printer, opts []service.CallOption, timeout time.Duration) error {
	var failed error
	err := req.GatherAll(ctx, opts, timeout, func(r callAnswer) error {
		who := console.NameWithID(r.Peer.Name, r.Peer.ID)
		if r.Err == nil || len(r.Body) > 0 {
			out.Linef("%s: %s", who, console.Escape(strings.TrimSuffix(string(r.Body), "\n")))
		}
		if r.Err != nil {
			reason := r.Err.Error()
			if errors.Is(r.Err, context.Canceled) {
				reason = console.Message(r.Err)
			}
			out.Linef("%s: %s", who, console.Escape(reason))
			failed = errors.New("not all nodes answered successfully")
		}
		out.Object(answerOf(r.Peer.ID, r.Peer.Name, r.Body, r.Err, r.Took))
		return out.Flush()
	})
	return cmp.Or(err, failed)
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
	a.Text, a.Body64 = textOrBytes(body)
	if err != nil {
		a.Type = "FAILED"
		a.Error = err.Error()
		if failure, ok := errors.AsType[*service.Failure](err); ok {
			a.Code = failure.Code
		} else if errors.Is(err, access.ErrDenied) {
			a.Code = access.RefusalCode
		}
	}
	return a
}

// textOrBytes returns b as the "text" of a JSON line if it is UTF-8, and otherwise as its "body64".
func textOrBytes(b []byte) (text string, body64 []byte) {
	if utf8.Valid(b) {
		return string(b), nil
	}
	return "", b
}
