package disk

import (
	"cmp"
	"path/filepath"
	"sync/atomic"
)

// guard is the function that was passed to Guard, if any.
var guard atomic.Pointer[func(path string) error]

// Guard makes this package call check before it follows a path, and fail with its error. That covers [OS], and
// every function that writes. It is a policy of the whole process, like the umask, so only a program may set it,
// and never a library. check must be safe for concurrent use, and must not use OS.
func Guard(check func(path string) error) { guard.Store(&check) }

// checkPath returns the guard's error for a path whose last element may be followed.
func checkPath(path string) error {
	if check := guard.Load(); check != nil {
		return (*check)(path)
	}
	return nil
}

// checkParent is like checkPath for an operation that does not follow the last element.
func checkParent(path string) error {
	dir, _ := filepath.Split(path) // Cleaning would drop "x/..", which differs if x is a link.
	return checkPath(cmp.Or(dir, "."))
}
