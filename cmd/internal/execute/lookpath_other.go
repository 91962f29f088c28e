//go:build !linux

package execute

import "os/exec"

// LookPath calls exec.LookPath.
func LookPath(name string) (string, error) { return exec.LookPath(name) }
