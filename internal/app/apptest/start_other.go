//go:build !linux

package apptest

import (
	"context"
	"fmt"
	"runtime"
)

// CheckSupport returns an error that matches ErrUnsupported, because only Linux has network
// namespaces.
func CheckSupport() error {
	return fmt.Errorf("%w: they need Linux, and this is %s; use a virtual machine, or package zyretest for Go", ErrUnsupported, runtime.GOOS)
}

func runSandbox(context.Context, *labRequest, string, func(Event)) (*outcome, error) {
	return nil, CheckSupport()
}
