package bench

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func newBenchFloor() *cobra.Command {
	var asJSON, overTLS bool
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
		Args: cli.Wants(3, 3, "rate|rtt COUNT SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[0] != "rate" && args[0] != "rtt" {
				return console.Usagef("%q: expected rate or rtt", args[0])
			}
			count, size, err := countAndSize(args[1:])
			if err != nil {
				return err
			}
			if args[0] == "rate" && count < 2 {
				return console.Usagef("COUNT %d: measuring throughput requires at least 2 messages", count)
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(Floor(cmd.Context(), out, args[0], count, size, overTLS), out.Flush())
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	cmd.Flags().BoolVar(&overTLS, "tls", false, "encrypt the connection with TLS 1.3")
	return cmd
}

// newFloorPeer returns the hidden command that floor runs as its child process.
func newFloorPeer() *cobra.Command {
	var overTLS bool
	cmd := &cobra.Command{
		Use:    "floor-peer rate|rtt ADDRESS COUNT SIZE",
		Short:  "Run the child process of floor",
		Hidden: true,
		Args:   cli.Wants(4, 4, "rate|rtt ADDRESS COUNT SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			count, size, err := countAndSize(args[2:])
			if err != nil {
				return err
			}
			return FloorPeer(cmd.Context(), args[0], args[1], count, size, overTLS)
		},
	}
	cmd.Flags().BoolVar(&overTLS, "tls", false, "encrypt the connection with TLS 1.3")
	return cmd
}
