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

// CallOption changes one call.
type CallOption func(*callOptions)

type callOptions struct {
	req engine.Request
	by  *zyre.ID
	err error

	patience time.Duration
}

// with applies options. It is apart from newCall since o is on the heap here.
func (o callOptions) with(opts []CallOption) callOptions {
	for _, opt := range opts {
		opt(&o)
	}
	return o
}

// Idempotent says that the call may run twice: it is sent to another instance if the
// first one exits. If Stream has yielded a part of the answer, it skips as many bytes of the
// new one. If these differ, the call fails with ErrInDoubt.
func Idempotent() CallOption { return func(o *callOptions) { o.req.Idempotent = true } }

// To has the call sent to one instance only.
func To(id zyre.ID) CallOption { return func(o *callOptions) { o.req.To = id } }

// ToKey sends the call only to an instance that has authenticated with key. Combine it with To when
// the identity of the receiver matters: a node ID can pass to another key after its peer has left.
// The zero key, which every peer of an unencrypted mesh has, accepts any instance.
func ToKey(key curve.Key) CallOption { return func(o *callOptions) { o.req.ToKey = key } }

// AnsweredBy sets id to the instance that had the call when it ended; zero if none had.
func AnsweredBy(id *zyre.ID) CallOption { return func(o *callOptions) { o.by = id } }

// NoWait makes the call fail at once if there is no instance, or if all are busy.
// Otherwise it waits for one until its context ends.
func NoWait() CallOption { return func(o *callOptions) { o.req.NoWait = true } }

// Key makes repetitions of a call one call: an instance runs it once for each key, and
// answers all of them alike for ten minutes. That also holds if the handler succeeds after its
// caller has given up. A handler that has failed runs again. A key is a random word of 16 to
// 128 bytes.
//
// Instances do not know each other's keys. A Mesh sends a repetition to the instance that had
// the key, as long as that offers the service. If other nodes or a restarted program repeat
// the call, choose the instance with To.
func Key(key string) CallOption {
	return func(o *callOptions) {
		o.req.Key = key
		if len(key) < 16 || len(key) > 128 || !wire.IsWord(key) {
			o.err = fmt.Errorf("key %q: want a word of 16 to 128 bytes", key)
		}
	}
}

// Line adds a line to the head of the request, which the handler reads with
// Request.Line. Names that begin with "x-" are never used by the protocol itself.
func Line(name, value string) CallOption {
	return func(o *callOptions) {
		err := wire.CheckLine(name, value)
		if name == "timeout" || name == "credit" || name == "key" || name == pacer.Line {
			err = fmt.Errorf("line %q: the protocol uses this name", name)
		}
		if err == nil {
			o.req.Lines = wire.AppendLine(o.req.Lines, name, value)
		}
		o.err = errors.Join(o.err, err)
	}
}
