//go:build !unix

package chat

import "os/exec"

// detach does nothing, because the system starts the browser outside the chat's console.
func detach(*exec.Cmd) {}
