//go:build (!linux && !darwin) || portable

package link

import "syscall"

const canVector = false

func readvNow(uintptr, [][]byte) (int, error)  { return 0, syscall.EINVAL }
func writevNow(uintptr, [][]byte) (int, error) { return 0, syscall.EINVAL }
