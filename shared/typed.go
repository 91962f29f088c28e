package shared

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/exactjson"
	"github.com/zyremesh/go-zyre/zyre"
)

// Typed is a view of a [Map] whose values have type T and are encoded as JSON. A value that cannot be
// decoded as T is treated as missing. Other methods, such as Delete and Close, come from the embedded
// Map.
type Typed[T any] struct{ *Map }

// TypedEntry is an [Entry] with a value of type T.
type TypedEntry[T any] struct {
	Value T
	By    zyre.ID
	Time  time.Time
}

// TypedChange is a [Change] with values of type T.
type TypedChange[T any] struct {
	Key              string
	Old, New         *TypedEntry[T]
	Overruled, Ready bool
}

// Of returns a view of sm with values of type T.
func Of[T any](sm *Map) Typed[T] { return Typed[T]{sm} }

// Set encodes value as JSON, and calls [Map.Set]. It returns an error if value contains a string that is not UTF-8,
// or a struct whose fields are all unexported.
func (t Typed[T]) Set(ctx context.Context, key string, value T, opts ...SetOption) error {
	b, err := exactjson.Marshal(value)
	if err != nil {
		return fmt.Errorf("map %q: the value of %q: %w", t.name, key, err)
	}
	return t.Map.Set(ctx, key, b, opts...)
}

// Get is like [Map.Get], but decodes the value. It reports false if decoding fails.
func (t Typed[T]) Get(key string) (TypedEntry[T], bool) {
	e, ok := t.Map.Get(key)
	if typed := decode[T](&e); ok && typed != nil {
		return *typed, true
	}
	return TypedEntry[T]{}, false
}

// decode returns nil if e is nil, or cannot be decoded as T.
func decode[T any](e *Entry) *TypedEntry[T] {
	if e == nil {
		return nil
	}
	typed := &TypedEntry[T]{By: e.By, Time: e.Time}
	if json.Unmarshal(e.Value, &typed.Value) != nil {
		return nil
	}
	return typed
}

// All is like [Map.All], but decodes the values, and skips those that it cannot decode.
func (t Typed[T]) All(prefix string) iter.Seq2[string, TypedEntry[T]] {
	return func(yield func(string, TypedEntry[T]) bool) {
		for key, e := range t.Map.All(prefix) {
			if typed := decode[T](&e); typed != nil && !yield(key, *typed) {
				return
			}
		}
	}
}

// Watch is like [Map.Watch], but decodes the values. Old or New is nil if it cannot be decoded.
func (t Typed[T]) Watch(ctx context.Context, prefix string) iter.Seq2[TypedChange[T], error] {
	return func(yield func(TypedChange[T], error) bool) {
		for c, err := range t.Map.Watch(ctx, prefix) {
			if !yield(TypedChange[T]{c.Key, decode[T](c.Old), decode[T](c.New), c.Overruled, c.Ready}, err) {
				return
			}
		}
	}
}
