//go:build !linux

package publish

import "errors"

func hasWriter(string) (bool, error) { return false, errors.New("that is only possible on Linux") }
