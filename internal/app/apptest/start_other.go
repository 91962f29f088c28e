//go:build !linux

package apptest

import (
	"context"
	"fmt"
	"runtime"
)

// Able returns an error that matches ErrUnable, as only Linux has network namespaces.
func Able() error {
	return fmt.Errorf("%w: they need Linux, and this is %s; use a virtual machine, or package zyretest for Go", ErrUnable, runtime.GOOS)
}

func runSandbox(context.Context, *order, string, func(Event)) (*outcome, error) { return nil, Able() }
