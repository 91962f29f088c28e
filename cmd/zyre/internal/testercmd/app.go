package testercmd

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/apptest"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
)

// randomSeeds bounds the seeds that the tester chooses, so that people can type them.
const randomSeeds = 1_000_000

// appOptions are the flags of zyre tester app.
type appOptions struct {
	apptest.Config
	faults string
	link   string
	html   string
	json   bool
}

func newTesterApp() *cobra.Command {
	var o appOptions
	cmd := &cobra.Command{
		Use:   "app [flags] -- COMMAND...",
		Short: "Run your program on several hosts, with faults, and check it",
		Long: `Run COMMAND, in any language, on several hosts: network namespaces of this
computer. Split their network, slow it down, freeze and kill them, as the seed
decides. Then heal all faults, and run the check until it passes. The test fails
if the check does not pass in time, or if a program ends with an error.

Host I runs in DIR/host-I, which lasts over restarts, with ZYRE_TESTER_HOST=I
and ZYRE_INTERFACE set. The check is a line for the shell. It runs in DIR, on
one more host, while the programs still run. Both find the programs and scripts
of your current folder; other files need their full path.

It needs Linux with iproute2 and nftables, and root or user namespaces. It
leaves nothing behind but DIR. docs/guide/tester-app.md has an example.`,
		Example: `  zyre tester app -- ./myapp
  zyre tester app --check 'cmp host-1/state host-2/state' -- python3 app.py
  zyre tester app --faults split,kill --seed 7 --html run.html -- ./myapp`,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Command = args
			if !cmd.Flags().Changed("seed") {
				o.Seed = 1 + rand.Uint64N(randomSeeds)
			}
			if cmd.Flags().Changed("check") && strings.TrimSpace(o.Check) == "" {
				return console.Usagef("--check is empty: want a line for the shell")
			}
			if err := o.complete(); err != nil {
				return err
			}
			return o.run(cmd)
		},
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.SetInterspersed(false) // flags after COMMAND are its own
	fs.IntVar(&o.Hosts, "hosts", 3, "`number` of hosts")
	cli.DurationVar(fs, &o.Duration, "duration", 30*time.Second, "`time` with faults")
	fs.Uint64Var(&o.Seed, "seed", 0, "`seed` that decides the faults (default: random)")
	fs.StringVar(&o.faults, "faults", "all", "`list` of split, cut, loss, slow, freeze, kill and\naddress, or none")
	fs.StringVar(&o.link, "link", "lan", "`kind` of network: lan or wifi")
	fs.StringVar(&o.Check, "check", "", "shell `command` that must pass after the faults")
	cli.DurationVar(fs, &o.Settle, "settle", 30*time.Second, "`time` within which the check must pass")
	cli.PathVar(fs, &o.Dir, "dir", "keep the files of the hosts in this `folder`\n(default: a temporary one)")
	cli.PathVar(fs, &o.html, "html", "write the report to this `file` as a page")
	fs.BoolVarP(&o.json, "json", "j", false, "print one JSON object per line")
	return cmd
}

// complete checks the flags, and fills in the rest of the configuration.
func (o *appOptions) complete() (err error) {
	switch {
	case o.Hosts < 1 || o.Hosts > apptest.MaxHosts:
		return console.Usagef("--hosts %d: want 1 to %d", o.Hosts, apptest.MaxHosts)
	case o.Duration < apptest.MinDuration || o.Duration > apptest.MaxDuration:
		return console.Usagef("--duration %v: want 1s to 24h", o.Duration)
	case o.Settle <= 0:
		return console.Usagef("--settle %v: want more than 0s", o.Settle)
	case !strings.EqualFold(o.link, "lan") && !strings.EqualFold(o.link, "wifi"):
		return console.Usagef("--link %q: want lan or wifi", o.link)
	}
	o.WiFi = strings.EqualFold(o.link, "wifi")
	if o.Kinds, err = apptest.ParseKinds(o.faults, o.Hosts); err != nil {
		return console.Usagef("--faults: %w", err)
	}
	err = execute.Check(o.Command)
	if err != nil && len(o.Command) > 0 && !strings.Contains(o.Command[0], "/") {
		if local := "./" + o.Command[0]; execute.Check([]string{local}) == nil {
			return fmt.Errorf("%w; did you mean %s?", err, local)
		}
	}
	return err
}

// prepareFiles makes sure that the test can write its files. The page may be in the folder.
func (o *appOptions) prepareFiles() error {
	if o.Dir != "" {
		if err := os.MkdirAll(o.Dir, 0o777); err != nil {
			return fmt.Errorf("--dir: %w", err)
		}
	}
	if o.html != "" {
		if err := savefile.Check(o.html); err != nil {
			return fmt.Errorf("--html: %w", err)
		}
	}
	return nil
}

func (o *appOptions) run(cmd *cobra.Command) error {
	if err := apptest.CheckSupport(); err != nil {
		return err
	}
	if err := o.prepareFiles(); err != nil {
		return err
	}
	out := appPrinter{console.NewPrinter(cmd.OutOrStdout(), o.json), console.PaletteOf(cmd.OutOrStdout())}
	r, err := apptest.Run(cmd.Context(), o.Config, out.event)
	if r == nil {
		return stopped(cmd.Context(), err)
	}
	out.report(r)
	if o.html != "" {
		err = errors.Join(err, savefile.Write(o.html, 0o644, r.HTML))
	}
	switch {
	case r.Incomplete != "":
		err = errors.Join(fmt.Errorf("the test is not complete: %s", r.Incomplete), err)
	case !r.OK():
		err = errors.Join(errors.New("the test has failed"), err)
	}
	return errors.Join(err, out.Flush())
}
