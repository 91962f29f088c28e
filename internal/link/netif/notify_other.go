//go:build !linux || portable

package netif

import "errors"

// Notify returns an error, because change notifications are implemented only for Linux.
func Notify(func()) (stop func(), err error) { return nil, errors.ErrUnsupported }
