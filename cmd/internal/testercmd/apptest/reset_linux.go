package apptest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
)

// checkReset returns an error if the kernel cannot abort sockets. ss then reports success, but omits
// the sockets from its output. The listener is the only one in the lab's own network namespace, and
// no host can reach it.
func checkReset(ctx context.Context) error {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // The kernel cannot abort such a listener.
	listener, err := config.Listen(ctx, "tcp4", ":0")
	if err != nil {
		return err
	}
	defer listener.Close()
	aborted, err := exec.CommandContext(ctx, "ss", "--kill", "--tcp", "--numeric", "--no-header", "--listening").Output()
	if err != nil {
		return fmt.Errorf("the reset fault needs the program ss from iproute2: %w", err)
	}
	if len(aborted) == 0 {
		return errors.New("the reset fault needs a kernel with CONFIG_INET_DIAG_DESTROY")
	}
	return nil
}

// resetConnections aborts the host's TCP connections, but not its listeners. The local end gets
// ECONNABORTED, and the kernel sends a RST to the remote end.
func (h *host) resetConnections(ctx context.Context) error {
	_, err := h.tool(ctx, "ss", "--kill", "--tcp", "--numeric", "state", "connected")
	return err
}
