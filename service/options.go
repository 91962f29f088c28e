package service

import (
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/service/internal/pacer"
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

// Idempotent declares that it is safe to run the call more than once. If the instance disconnects, the
// call is then retried on another instance. Unless it has [To], it is also retried if its handler is canceled because
// the service or node closes. If there is no other instance, it waits for the next one.
//
// The call does not wait for a dead host to expire. Once its instance has failed a PING (see zyre.Silent),
// it is also sent to another instance, if there is one. The first success cancels the other attempt, and a
// failure waits for it. With [Mesh.Stream], the first chunk decides. This does not happen for a call with
// [Key] or [To], once a part of the response has arrived, or while any data arrives from the instance.
//
// An abandoned attempt may still run after the call has returned, and so after newer calls.
//
// If [Mesh.Stream] has already yielded part of the first response, it skips the same number of bytes
// in the new response. If the skipped bytes differ from those already yielded, the call fails with
// ErrInDoubt.
func Idempotent() CallOption { return func(o *callOptions) { o.req.Idempotent = true } }

// To sends the call only to the instance with that ID.
func To(id zyre.ID) CallOption { return func(o *callOptions) { o.req.To = id } }

// ToKey sends the call only to an instance that has authenticated with key. Combine it with To when
// the identity of the receiver matters: after a peer has left, a node with a different key can
// reuse its ID. If key is zero, any instance is accepted. In an unencrypted mesh, peers have no
// keys, so a call with a non-zero key finds no instance.
func ToKey(key curve.Key) CallOption { return func(o *callOptions) { o.req.ToKey = key } }

// AnsweredBy reports which instance handled a call. When the call ends, *id is set to the ID of the
// last instance that received the request, or to zero if no instance received it.
func AnsweredBy(id *zyre.ID) CallOption { return func(o *callOptions) { o.by = id } }

// NoWait makes the call fail immediately if there is no instance, or if all are busy or lack the
// endpoint. By default, the call waits for an instance. With NoWait, it can overtake those that wait.
func NoWait() CallOption { return func(o *callOptions) { o.req.NoWait = true } }

// Key sets an idempotency key: a unique string of 16 to 128 bytes, without spaces or control
// characters. An instance runs the handler once per key, and returns the stored response to retries
// for ten minutes, or until Limits.Keys or Limits.KeyBytes evicts it. It stores the response even if
// the caller gave up before the handler succeeded. Failures are not stored, so a retry after a failure
// runs the handler again.
//
// Each instance remembers only the keys that it has received, and only in memory. A Mesh sends a retry to the
// instance that received the key, even if its endpoint has closed. It moves on if that instance refuses it
// without knowing the key. A retry from another node, or after the caller's restart, must select that instance with [To].
//
// Once that instance has exited or closed its Mesh, a retry runs again on another one. If that would do harm,
// store Request.Key in the same transaction as the call's effect, where all instances can check it.
func Key(key string) CallOption {
	return func(o *callOptions) {
		o.req.Key = key
		if len(key) < 16 || len(key) > 128 || !wire.IsWord(key) {
			o.err = fmt.Errorf("idempotency key %q: expected 16 to 128 bytes without spaces or control characters", key)
		}
	}
}

// Line adds a header field to the request, which the handler reads with [Request.Line]. The name
// consists of lower-case letters and hyphens. Start it with "x-" to avoid conflicts with the
// protocol's own fields.
func Line(name, value string) CallOption {
	return func(o *callOptions) {
		err := wire.CheckLine(name, value)
		if name == "timeout" || name == "credit" || name == "key" || name == pacer.Line || name == engine.RetryLine {
			err = fmt.Errorf("header line %q: the name is reserved by the protocol", name)
		}
		if err == nil {
			o.req.Lines = wire.AppendLine(o.req.Lines, name, value)
		}
		o.err = errors.Join(o.err, err)
	}
}
