package engine

// outputChunk is how many results share one allocation.
const outputChunk = 8

// output collects results for the driver, which usually takes one at a time.
type output[T any] []T

func (o *output[T]) add(v T) {
	if cap(*o) == 0 {
		*o = make([]T, 0, outputChunk)
	}
	*o = append(*o, v)
}

// take returns the results since the last call. The caller owns them.
func (o *output[T]) take() []T {
	n := len(*o)
	if n == 0 {
		return nil
	}
	all := (*o)[:n:n]
	if n < outputChunk {
		*o = (*o)[n:]
	} else {
		*o = nil
	}
	return all
}
