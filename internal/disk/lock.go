package disk

import "errors"

// ErrInUse is returned by Lock if another open file has the lock, in this process or in
// another one.
var ErrInUse = errors.New("another program is using it")
