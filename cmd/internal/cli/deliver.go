package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/zyre"
)

// deliveryNoticeDelay is how long Deliver waits before it reports what it is waiting for.
const deliveryNoticeDelay = 3 * time.Second

// Deliver closes the node of a command whose purpose is to send messages. It waits while the transfer
// makes progress, or until the next signal, and fails if a recipient has not confirmed them. If that
// takes long, mtu probes the paths to the recipients.
func Deliver(cmd *cobra.Command, delivery *lifecycle.Delivery, mtu *pathmtu.Watch) error {
	ctx := cmd.Context()
	if ctx.Err() != nil {
		ctx = context.Background() // the next signal terminates the process
	}
	closed := make(chan error, 1)
	go func() { closed <- delivery.Close(ctx) }()
	for slow := time.After(deliveryNoticeDelay); ; {
		select {
		case <-slow:
			fmt.Fprintln(cmd.ErrOrStderr(), "zyre: waiting until the messages have arrived; press Ctrl-C to cancel")
			mtu.Suspect(delivery.Recipients()...)
		case err := <-closed:
			if errors.Is(err, context.Canceled) {
				return fmt.Errorf("%w: the command was interrupted", zyre.ErrUnconfirmed)
			}
			return err
		}
	}
}
