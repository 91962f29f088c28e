// Package together is part of tester: it does the same for several nodes or hosts concurrently.
package together

import (
	"errors"
	"sync"
)

// Each calls do for all items concurrently, waits for the calls, and joins their errors in the order of the items.
func Each[T any](items []T, do func(T) error) error {
	errs := make([]error, len(items))
	var calls sync.WaitGroup
	for i, item := range items {
		calls.Go(func() { errs[i] = do(item) })
	}
	calls.Wait()
	return errors.Join(errs...)
}
