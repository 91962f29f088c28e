package service

import (
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/service/internal/pacer"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/zyre"
)

// CallOption configures a call.
type CallOption func(*callOptions)

type callOptions struct {
	req engine.Request
	by  *zyre.ID
	err error

	idleTimeout time.Duration
}

// with applies options. It is separate from newCall because it moves o to the heap.
func (o callOptions) with(opts []CallOption) callOptions {
	for _, opt := range opts {
		opt(&o)
	}
	return o
}

// Idempotent declares that the call may run twice, so it is retried on another instance if the first
// disconnects. If Stream has already yielded part of the response, it skips that many bytes of the new
// one. If those bytes differ, the call fails with ErrInDoubt.
func Idempotent() CallOption { return func(o *callOptions) { o.req.Idempotent = true } }

// To sends the call only to the instance with that ID.
func To(id zyre.ID) CallOption { return func(o *callOptions) { o.req.To = id } }

// ToKey sends the call only to an instance that has authenticated with key. Combine it with To when
// the identity of the receiver matters: a node ID can pass to another key after its peer has left.
// The zero key, which every peer of an unencrypted mesh has, accepts any instance.
func ToKey(key curve.Key) CallOption { return func(o *callOptions) { o.req.ToKey = key } }

// AnsweredBy sets *id, when the call ends, to the instance that received it last, or to zero if none
// did.
func AnsweredBy(id *zyre.ID) CallOption { return func(o *callOptions) { o.by = id } }

// NoWait makes the call fail immediately if there is no instance, or if all are busy or lack the
// endpoint. By default, the call waits for an instance.
func NoWait() CallOption { return func(o *callOptions) { o.req.NoWait = true } }

// Key sets an idempotency key: a random word of 16 to 128 bytes. An instance runs the handler once per
// key, and returns the stored response to retries for ten minutes, even if the handler succeeded after
// its caller gave up. A handler that failed runs again.
//
// Instances do not share their keys. A Mesh sends a retry to the instance that received the key, as
// long as that offers the service. If another node or a restarted program retries the call, select the
// instance with To.
func Key(key string) CallOption {
	return func(o *callOptions) {
		o.req.Key = key
		if len(key) < 16 || len(key) > 128 || !wire.IsWord(key) {
			o.err = fmt.Errorf("key %q: expected a word of 16 to 128 bytes", key)
		}
	}
}

// Line adds a header line to the request, which the handler reads with Request.Line. The protocol
// never uses names that start with "x-".
func Line(name, value string) CallOption {
	return func(o *callOptions) {
		err := wire.CheckLine(name, value)
		if name == "timeout" || name == "credit" || name == "key" || name == pacer.Line {
			err = fmt.Errorf("header line %q: the name is reserved by the protocol", name)
		}
		if err == nil {
			o.req.Lines = wire.AppendLine(o.req.Lines, name, value)
		}
		o.err = errors.Join(o.err, err)
	}
}
