package letterscmd

import (
	"fmt"

	"github.com/zyremesh/go-zyre/service"
)

const (
	// maxFailing bounds the letters whose failures are counted.
	maxFailing = 10_000
	// codeGivenUp refuses a letter for which the command has failed too often.
	codeGivenUp = 422
)

// failures counts how often a command has failed for each letter, since the inbox was started.
type failures struct {
	limit int // 0 for none
	byKey map[string]failure
	keys  []string // the oldest first
}

type failure struct {
	count int
	last  error
}

// add counts a failure, and returns the answer for the sender.
func (f *failures) add(key string, err error) error {
	if f.limit > 0 {
		f.count(key, err)
	}
	if refusal := f.refusal(key); refusal != nil {
		return refusal
	}
	return service.Fail(500, err.Error())
}

func (f *failures) count(key string, err error) {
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

// refusal returns the answer for a letter that has had all its tries, or nil.
func (f *failures) refusal(key string) error {
	had := f.byKey[key]
	if f.limit == 0 || had.count < f.limit {
		return nil
	}
	return service.Fail(codeGivenUp, fmt.Sprintf("refused after try %d: %v", had.count, had.last))
}
