//go:build !linux

package netif

import "errors"

// ioctlScan is of Linux alone: no other system forbids what package net asks.
func ioctlScan() ([]Interface, error) { return nil, errors.ErrUnsupported }
