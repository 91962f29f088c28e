package lease

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/text/exactjson"
	"github.com/zyremesh/go-zyre/internal/lease/record"
)

// ErrFull means that a transaction would have made the record larger than 8 MiB, so it had no effect. Each key counts
// with its JSON value, and two more bytes.
var ErrFull = errors.New("the lease's record would exceed 8 MiB: delete keys that you no longer need")

var errKey = fmt.Errorf("a key must have 1 to %d bytes of UTF-8, without control characters", record.MaxKey)

// Tx is a transaction of [Term.Update]. It sees its own writes. It is not safe for concurrent use, and must not be used
// after its function has returned.
//
// Values are converted by package encoding/json. If that fails, or a written key is invalid, the transaction has no
// effect, and Update returns that error. So it does for a value that JSON cannot hold: one that contains a string that
// is not UTF-8, or a struct whose fields are all unexported.
type Tx struct {
	content *record.Content // nil after the transaction
	writes  map[string]string
	size    int // the size of the record with those writes
	err     error
}

// Get returns the value of a key, and reports whether the key exists.
func (tx *Tx) Get[T any](key string) (T, bool) {
	var value T
	text := tx.get(key)
	if text != "" {
		tx.check(key, json.Unmarshal([]byte(text), &value))
	}
	return value, text != ""
}

// All yields the keys that begin with prefix, in byte order, with their values. The loop may write. It then omits the
// keys that it has created or deleted.
func (tx *Tx) All[T any](prefix string) iter.Seq2[string, T] {
	return func(yield func(string, T) bool) {
		before := Tx{content: tx.stored(), writes: maps.Clone(tx.writes)}
		for key := range before.content.Keys(prefix, slices.Collect(maps.Keys(tx.writes))) {
			if before.get(key) == "" {
				continue
			}
			if value, exists := tx.Get[T](key); exists && !yield(key, value) {
				return
			}
		}
	}
}

// Set sets the value of a key. A key has 1 to 255 bytes of UTF-8, without control characters.
func (tx *Tx) Set(key string, value any) {
	text, err := exactjson.Marshal(value)
	tx.check(key, err)
	tx.put(key, string(text))
}

// Delete removes a key, if it exists.
func (tx *Tx) Delete(key string) { tx.put(key, "") }

func (tx *Tx) stored() *record.Content {
	if tx.content == nil {
		panic("lease: a Tx was used after its function had returned") //nolint:forbidigo // Nothing could return the error, and a write would be lost.
	}
	return tx.content
}

func (tx *Tx) get(key string) string {
	stored := tx.stored().Get(key)
	if text, isWritten := tx.writes[key]; isWritten {
		return text
	}
	return stored
}

func (tx *Tx) put(key, text string) {
	if key == "" || len(key) > record.MaxKey || !utf8.ValidString(key) || strings.ContainsFunc(key, unicode.IsControl) {
		tx.check(key, errKey)
	}
	tx.size += record.SizeOf(key, text) - record.SizeOf(key, tx.get(key))
	tx.writes[key] = text
}

// check fails the transaction unless err is nil.
func (tx *Tx) check(key string, err error) {
	if tx.err == nil && err != nil {
		tx.err = fmt.Errorf("key %.300q: %w", key, err)
	}
}

// transact runs f on content, and returns its writes. After an error, there are none.
func transact(content *record.Content, f func(*Tx) error) (lines []byte, err error) {
	tx := &Tx{content: content, writes: map[string]string{}, size: content.Size()}
	defer func() { tx.content = nil }()
	switch err := f(tx); {
	case tx.err != nil: // f has decided on wrong values.
		return nil, tx.err
	case err != nil:
		return nil, err
	case tx.size > record.MaxSize:
		return nil, ErrFull
	}
	for _, key := range slices.Sorted(maps.Keys(tx.writes)) {
		if text := tx.writes[key]; text != content.Get(key) {
			lines = record.AppendLine(lines, key, text)
		}
	}
	return lines, nil
}
