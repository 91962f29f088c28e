//go:build !linux

package netif

import "errors"

// Notify returns an error, because only Linux is asked for its changes.
func Notify(func()) (stop func(), err error) { return nil, errors.ErrUnsupported }
