package bench

import (
	"cmp"
	"context"
	"os/exec"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func newBenchAll() *cobra.Command {
	var plan SuitePlan
	cmd := &cobra.Command{
		Use:   "all",
		Short: "Run all benchmarks and compare them with raw TCP",
		Long: `Measure throughput, round-trip latency, fan-out, latency under load and the cost
of large meshes, using child processes on loopback. Throughput and latency runs
alternate with runs of the raw TCP baseline ("floor"), so that both see the same
conditions. Each result is the median of several rounds, and is followed by its
median ratio to the baseline. The suite takes several minutes and needs an
otherwise idle machine.

Encrypted runs alternate with unencrypted runs and with the baseline over TLS.
--encrypted runs only the encryption benchmarks.

--against benchmarks another program, such as another Zyre implementation, in
each round. That program is run with the arguments "rate COUNT SIZE" or "rtt
COUNT SIZE" and must print the same lines as "zyre bench floor". --against-curve
does the same for the encrypted benchmarks, and passes "curve" as a fourth
argument.

To compare two runs, save the --json output of the first in a file, and pass
that file to --compare. Both runs must be from the same machine.`,
		Example: `  zyre bench all
  zyre bench all --json > before.json
  zyre bench all --compare before.json`,
	}
	fs := cmd.Flags()
	cli.IntVar(fs, &plan.Rounds, "rounds", 5, "run `N` rounds and print the medians").Positive()
	cli.IntVar(fs, &plan.Scale, "scale", 1, "divide the message counts and durations by this `number`, for a quick run").Positive()
	cli.PathVar(fs, &plan.Against, "against", "also benchmark this `program` in each round")
	cli.PathVar(fs, &plan.AgainstCurve, "against-curve", "also benchmark this `program` in each encrypted round")
	fs.BoolVar(&plan.Encrypted, "encrypted", false, "run only the encryption benchmarks")
	cli.PathVar(fs, &plan.Compare, "compare", "compare the results with an earlier run saved in this `file`")
	return printing(cmd, func(ctx context.Context, out *console.Printer) error {
		if err := cmp.Or(checkProgram("against", plan.Against), checkProgram("against-curve", plan.AgainstCurve)); err != nil {
			return err
		}
		suite, err := NewSuite(plan, out, cmd.ErrOrStderr())
		if err != nil {
			return err
		}
		return suite.Run(ctx)
	})
}

// checkProgram returns a usage error if a flag is set and does not name a program.
func checkProgram(flag, program string) error {
	if program == "" {
		return nil
	}
	if _, err := exec.LookPath(program); err != nil {
		return console.Usagef("--%s %s: expected the path of a program or a name in PATH: %w", flag, program, err)
	}
	return nil
}
