package testercmd

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
)

func newTesterInject() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "inject DURATION FAULT...",
		Short: "Inject a fault from the workload of a running test",
		Long: `Start a fault from the --workload of "zyre tester app", for example to kill the
current leader. FAULT has the syntax of a plan. The command returns once the
fault is in effect. The fault ends after DURATION, or with the test.
In split, cut, loss, slow and delay, "workload" names the workload's own host.
A host's IP address can replace its name.

The exit code is 1 if the fault conflicts with one that is active or scheduled,
such as a second kill of the same host. Run the test with --faults none to have
only injected faults. If a script injects power or delay, also list them in the
test's --inject flag. The test's verdict reports refused injections, and the
test fails if all were refused.`,
		Example: `  zyre tester app --faults none \
    --workload 'zyre tester inject 2s kill host-2' -- ./myapp
  zyre tester app --faults none \
    --workload 'zyre tester inject 5s cut workload host-1' -- ./myapp
  zyre tester app --faults none --inject power \
    --workload ./client.sh -- ./myapp`,
		Args: func(cmd *cobra.Command, args []string) error {
			err := cli.Wants(1, -1, "DURATION FAULT...")(cmd, args)
			if err != nil {
				apptest.ReportMisuse(cmd.Context(), err)
			}
			return err
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			err := apptest.Inject(cmd.Context(), strings.Join(args, " "))
			if errors.Is(err, apptest.ErrInvalidInjection) {
				return console.Usagef("%w", err)
			}
			return err
		},
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		apptest.ReportMisuse(cmd.Context(), err)
		return cmd.Parent().FlagErrorFunc()(cmd, err)
	})
	return cmd
}
