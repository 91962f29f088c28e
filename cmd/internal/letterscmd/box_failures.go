package letterscmd

import (
	"fmt"

	"github.com/zyremesh/go-zyre/service"
)

const (
	// maxFailing limits the letters whose failures are counted.
	maxFailing = 10_000
	// codeTooManyFailures rejects a letter whose handler has failed too often.
	codeTooManyFailures = 422
)

// BoxFailures counts the failed attempts for each letter since the program started. It is not safe for
// concurrent use.
type BoxFailures struct {
	Limit int // attempts per letter; 0 for no limit
	byKey map[string]failure
	keys  []string // oldest first
}

type failure struct {
	count int
	last  error
}

// Add counts a failure, and returns the response for the sender.
func (f *BoxFailures) Add(key string, err error) error {
	if f.Limit > 0 {
		f.count(key, err)
	}
	if refusal := f.Refusal(key); refusal != nil {
		return refusal
	}
	return service.Fail(500, err.Error())
}

func (f *BoxFailures) count(key string, err error) {
	if f.byKey == nil {
		f.byKey = map[string]failure{}
	}
	if f.byKey[key].count == 0 {
		f.keys = append(f.keys, key)
	}
	f.byKey[key] = failure{f.byKey[key].count + 1, err}
	if len(f.keys) > maxFailing {
		delete(f.byKey, f.keys[0])
		f.keys = f.keys[1:]
	}
}

// Refusal returns the response to a letter that has used all its attempts, or nil.
func (f *BoxFailures) Refusal(key string) error {
	had := f.byKey[key]
	if f.Limit == 0 || had.count < f.Limit {
		return nil
	}
	return service.Fail(codeTooManyFailures, fmt.Sprintf("rejected after attempt %d failed: %v", had.count, had.last))
}
