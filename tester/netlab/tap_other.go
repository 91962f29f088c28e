//go:build !linux

package netlab

import "os"

func openTap(_, _ string) (*os.File, error) { return nil, ErrUnable }
