//go:build !linux

package apptest

import (
	"context"
	"fmt"
	"runtime"
)

// CheckSupport returns an error that matches ErrUnsupported, because only Linux has network
// namespaces.
func (*Config) CheckSupport() error {
	return fmt.Errorf("%w: they need Linux, but this system runs %s; use a virtual machine, or the zyretest package for Go programs", ErrUnsupported, runtime.GOOS)
}

func runSandbox(_ context.Context, request *labRequest, _ string, _ func(Event)) (*outcome, error) {
	return nil, request.CheckSupport()
}
