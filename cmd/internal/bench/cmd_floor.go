package bench

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func newBenchFloor() *cobra.Command {
	var count, size int
	var overTLS bool
	cmd := &cobra.Command{
		Use:   "floor rate|rtt COUNT SIZE",
		Short: "Measure raw loopback TCP as a baseline",
		Long: `Send messages between two processes over raw loopback TCP. Each message has the
same two frames as a WHISPER: a 6-byte header and a body of SIZE bytes. One
process encodes the messages and batches its writes; the other decodes them and
checks their headers. No mesh, queues, events or extra goroutines are involved.
The results have the same names as those of sink and rtt. With --tls, the
connection is encrypted with crypto/tls.`,
		Example: `  zyre bench floor rate 1000000 64
  zyre bench floor rtt 10000 64`,
		Args: arguments(argument{}, countArgument(&count), sizeArgument(&size)),
	}
	cmd.Flags().BoolVar(&overTLS, "tls", false, "encrypt the connection with TLS 1.3")
	return printing(cmd, func(ctx context.Context, out *console.Printer) error {
		kind := cmd.Flags().Arg(0)
		if kind != "rate" && kind != "rtt" {
			return console.Usagef("%q: expected rate or rtt", kind)
		}
		if kind == "rate" && count < 2 {
			return console.Usagef("COUNT %d: measuring throughput requires at least 2 messages", count)
		}
		return Floor(ctx, out, kind, count, size, overTLS)
	})
}

// newFloorPeer returns the hidden command that floor runs as its child process.
func newFloorPeer() *cobra.Command {
	var count, size int
	var overTLS bool
	cmd := &cobra.Command{
		Use:    "floor-peer rate|rtt ADDRESS COUNT SIZE",
		Short:  "Run the child process of floor",
		Hidden: true,
		Args:   arguments(argument{}, argument{}, countArgument(&count), sizeArgument(&size)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return FloorPeer(cmd.Context(), args[0], args[1], count, size, overTLS)
		},
	}
	cmd.Flags().BoolVar(&overTLS, "tls", false, "encrypt the connection with TLS 1.3")
	return cmd
}
