package fleet

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/service"
)

const inventoryHelp = `List the files on each receiver (a node that runs "zyre receive") that is
online. Each row shows a file's SHA-256 digest, when the file last changed (by
the receiver's clock), the result of the command that the receiver runs for each
file, and the file's name and label. The result is ok, failed, waiting, refused
(the file could not be stored, or the command could not start), or stored (no
command has run). Unless it is ok, a second row shows the last version that was
installed successfully. If the list may lack a failure, it says "state unknown".

With --summary, print one row for each device instead: the version that it is
running (see zyre receive --version-file), what it has installed, and its
status. Totals for each running version follow.

To see offline devices too, run a recorder on a gateway with --keep. It stores
when it last saw each member of the roster, and that member's files. --all then
shows this on any member. If the roster has rules, the recorder needs the rule
"NAME serve zyre-inventory"; a wildcard does not count.

A recorder also learns the standing offers (zyre publish --stay). --all then
shows a device as behind if it lacks an offered version or has fallen back, and
names the offers that have stopped or are gone.

You see only the files that you are allowed to publish to a receiver. Files that
somebody else has sent with --to or --mirror are only counted, unless the
receiver has a command, or a rule of the roster lets you publish their names.
Chats and other programs are listed without files.

The exit code is 1 if there is neither a receiver nor a recorder, if a receiver
that is online does not answer, or if none of the recorders does.`

// NewCommand returns the command "inventory".
func NewCommand() *cobra.Command {
	flags := cli.MeshFlags{Discard: true}
	var opt inventoryOptions
	var keep, metrics string
	cmd := &cobra.Command{
		Use:   "inventory",
		Short: "List the files that each receiver has",
		Long:  inventoryHelp,
		// Receivers name a private file only to the key that has sent it.
		Annotations: map[string]string{cli.PublishesFiles: "your own private files are only counted"},
		Example: `  zyre inventory
  zyre inventory --all --summary
  zyre inventory --all --json
  zyre inventory --keep fleet.jsonl --metrics localhost:9464`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			isSet := cmd.Flags().Changed
			asksForList := opt.all || opt.summary || isSet("wait")
			switch {
			case isSet("metrics") && keep == "":
				return console.Usagef("--metrics needs --keep")
			case isSet("metrics") && !strings.Contains(metrics, ":"):
				return console.Usagef("--metrics %q: pass HOST:PORT, such as localhost:9464", metrics)
			case keep != "" && asksForList:
				return console.Usagef("--keep only records, so it cannot be combined with --all, --summary or --wait")
			}
			if keep != "" {
				lifecycle.PrintsDiagnostics(cmd.Context())
			}
			flags.Brief = keep == ""
			flags.IsClient = keep == ""
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				if keep != "" {
					return runRecorder(ctx, m, keep, metrics, out)
				}
				return runInventory(ctx, m, opt, out, cmd.ErrOrStderr())
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &opt.wait, "wait", 2*time.Second, "`time` to wait for receivers")
	cmd.Flags().BoolVar(&opt.all, "all", false, "with a roster, also list the members that did not answer, with what the recorders know about them")
	cmd.Flags().BoolVar(&opt.summary, "summary", false, "print one row for each device, and totals for each version")
	cli.PathVar(cmd.Flags(), &keep, "keep", "run as a recorder until stopped, and store the record in this `file`")
	cmd.Flags().StringVar(&metrics, "metrics", "", "with --keep, serve Prometheus metrics at this `address`; anyone who reaches it sees the members' names")
	flags.Add(cmd)
	return cmd
}
