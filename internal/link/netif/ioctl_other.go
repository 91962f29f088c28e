//go:build !linux

package netif

import "errors"

// ioctlScan is Linux-only: no other system forbids the calls that package net makes.
func ioctlScan() ([]Interface, error) { return nil, errors.ErrUnsupported }
