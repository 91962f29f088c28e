//go:build !unix

package filestore

import "testing"

func pipe(*testing.T, string) {}
