package benchcmd

import (
	"cmp"
	"errors"
	"os/exec"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/bench"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func newBenchAll() *cobra.Command {
	var asJSON bool
	var plan bench.SuitePlan
	cmd := &cobra.Command{
		Use:   "all",
		Short: "Measure everything beside the floor",
		Long: `Measure rate, round trip, fan-out, load, and meshes, in processes of this
program on loopback. Rates and round trips are measured in turn with those of
the floor, so that both see the same conditions. The results are the medians of
several rounds, and the median ratio. It takes about four minutes, and needs a
computer that is otherwise idle.

Encrypted nodes are measured in turn with unencrypted ones, and with the floor
over TLS. --encrypted runs only these measurements.

--against measures another program in the same turns: it is run with the
arguments "rate COUNT SIZE" or "rtt COUNT SIZE" and prints the lines of floor.
--against-curve does the same for the encrypted measurements, with "curve" as
a fourth argument.

--compare prints the change since an earlier run, whose --json output is in a
file. Both runs must be from the same computer.`,
		Example: `  zyre bench all
  zyre bench all --json > before.json
  zyre bench all --compare before.json`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if plan.Rounds < 1 || plan.Scale < 1 {
				return console.Usagef("--rounds %d --scale %d: want 1 or more", plan.Rounds, plan.Scale)
			}
			if err := cmp.Or(findProgram("against", plan.Against), findProgram("against-curve", plan.AgainstCurve)); err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			suite, err := bench.NewSuite(plan, out, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			return errors.Join(suite.Run(cmd.Context()), out.Flush())
		},
	}
	fs := cmd.Flags()
	fs.IntVar(&plan.Rounds, "rounds", 5, "number of `rounds`; the results are their medians")
	fs.IntVar(&plan.Scale, "scale", 1, "divide all counts by this `number`, for a quick look")
	cli.PathVar(fs, &plan.Against, "against", "measure this `program` in the same turns")
	cli.PathVar(fs, &plan.AgainstCurve, "against-curve", "measure this `program` in turn with encrypted nodes")
	fs.BoolVar(&plan.Encrypted, "encrypted", false, "run only the measurements with encryption")
	cli.PathVar(fs, &plan.Compare, "compare", "print the change since the run in this `file`")
	fs.BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// findProgram returns a usage error if a flag is set and does not name a program.
func findProgram(flag, program string) error {
	if program == "" {
		return nil
	}
	if _, err := exec.LookPath(program); err != nil {
		return console.Usagef("--%s %s: want a program, by its path or one in PATH: %w", flag, program, err)
	}
	return nil
}
