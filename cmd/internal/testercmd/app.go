package testercmd

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/outfile"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// randomSeeds limits random seeds, so that they are easy to type.
const randomSeeds = 1_000_000

// appOptions are the flags of zyre tester app.
type appOptions struct {
	apptest.Config
	faults string
	inject string
	plan   string
	link   string
	html   string
	json   bool
}

func newTesterApp() *cobra.Command {
	var o appOptions
	cmd := &cobra.Command{
		Use:   "app [flags] -- COMMAND...",
		Short: "Test your program on several virtual hosts with injected faults",
		Long: `Run COMMAND on several virtual hosts, named host-1, host-2 and so on, while
injecting network partitions, packet loss, pauses and crashes. Optionally, wait
until --ready passes first, and run a client (--workload) during the faults.
Then end all faults, and retry the --check command until it passes. The test
fails if --ready or the check does not pass in time, if the check exits with
the code of --fatal-exit, or if COMMAND, a daemon that it started, or the
workload fails. It also fails if every "zyre tester inject" was refused.

Each host has its own working directory under --dir, such as host-1, which
persists across restarts. ZYRE_TESTER_HOST contains the host's number, and
ZYRE_INTERFACE its network interface. The workload and the check run in --dir
itself, each on a separate virtual host. Relative paths of programs and scripts,
such as ./myapp, refer to your current directory. For other files, use absolute
paths, or ZYRE_TESTER_CWD in a shell command.

Each run saves its faults as a plan, which you can edit and replay with --plan.
A plan has one fault per line, with its start and end time. For example,
"5s 10s kill host-1" kills the program on host-1 after 5 seconds and restarts
it at 10 seconds. The workload can also start faults, with "zyre tester inject".

This command requires Linux with iproute2 and nftables, and either root or user
namespaces. There are complete examples at
` + cli.ManualURL + `guide/tester-app.md`,
		Example: `  zyre tester app -- ./myapp
  zyre tester app --check 'cmp host-1/state host-2/state' -- python3 app.py
  zyre tester app --faults split,kill --seed 7 --html run.html -- ./myapp
  zyre tester app --plan faults.plan --workload ./client -- ./myapp`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Command = args
			o.Program = programWords()
			if err := o.validate(); err != nil {
				return err
			}
			if err := o.chooseFaults(cmd); err != nil {
				return err
			}
			if err := o.checkCommands(); err != nil {
				return err
			}
			return o.run(cmd)
		},
	}
	o.addFlags(cmd)
	return cmd
}

func (o *appOptions) addFlags(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.SetInterspersed(false) // flags after COMMAND belong to it
	cli.IntVar(fs, &o.Hosts, "hosts", apptest.DefaultHosts, "`number` of hosts").Between(1, apptest.MaxHosts)
	cli.DurationVar(fs, &o.Duration, "duration", 30*time.Second, "`time` during which faults are injected").Between(apptest.MinDuration, apptest.MaxDuration)
	fs.Uint64Var(&o.Seed, "seed", 0, "`seed` that determines the faults (default: random)")
	fs.StringVar(&o.faults, "faults", "all", "comma-separated `list` of faults: split (partition), "+
		"cut (one-way block), loss, slow (low bandwidth), freeze, kill, address (IP change), delay, "+
		"reset (abort TCP connections), restart (graceful) or power (kill, and lose unflushed data; needs root); "+
		"\"all\" selects the first seven, and \"none\" selects none")
	cli.PathVar(fs, &o.plan, "plan", "inject the faults from the plan in this `file`, instead of random ones")
	fs.StringVar(&o.inject, "inject", "none", "prepare the hosts for this `list` of faults, which the workload injects indirectly; "+
		"only power and delay need it")
	fs.StringVar(&o.link, "link", "lan", "`kind` of network to emulate: lan or wifi")
	fs.BoolVar(&o.Unprivileged, "user", false, "run all commands as the user \"nobody\" instead of root; they can still access your files")
	fs.StringVar(&o.Ready, "ready", "", "shell `command` that must exit with code 0 before the workload and the faults start")
	cli.DurationVar(fs, &o.ReadyTimeout, "ready-timeout", time.Minute, "`time` within which --ready must pass").Positive()
	fs.StringVar(&o.Workload, "workload", "", "shell `command` to run as a client during the faults; it gets SIGTERM when they end")
	fs.StringVar(&o.Check, "check", "", "shell `command` that must exit with code 0 after the faults")
	cli.IntVar(fs, &o.FatalExit, "fatal-exit", 0, "fail the test without a retry if the check exits with this `code`, as for lost data").Between(1, apptest.MaxExitCode)
	cli.DurationVar(fs, &o.Settle, "settle", 30*time.Second, "`time` within which the check must pass").Positive()
	cli.PathVar(fs, &o.Dir, "dir", "keep the hosts' files in this `directory`\n(default: a temporary one)")
	cli.PathVar(fs, &o.From, "from", "start with a copy of this `directory`, or \"empty\", instead of the files in --dir; "+
		"these stay unchanged, and the new ones are kept in DIR.2, DIR.3 and so on")
	cli.PathVar(fs, &o.html, "html", "write an HTML report to this `file`")
	cli.JSONVar(fs, &o.json)
}

// validate checks the values of the flags.
func (o *appOptions) validate() error {
	switch {
	case o.FatalExit != 0 && o.Check == "":
		return console.Usagef("--fatal-exit needs --check")
	case o.From != "" && o.Dir == "":
		return console.Usagef("--from needs --dir")
	case !strings.EqualFold(o.link, "lan") && !strings.EqualFold(o.link, "wifi"):
		return console.Usagef("--link %q: must be lan or wifi", o.link)
	}
	o.WiFi = strings.EqualFold(o.link, "wifi")
	if o.From != "" && o.From != apptest.FromEmpty {
		if _, err := os.ReadDir(o.From); err != nil {
			return console.Usagef("--from: %w", err)
		}
	}
	return nil
}

// chooseFaults reads the plan, or else sets the seed and the kinds of faults.
func (o *appOptions) chooseFaults(cmd *cobra.Command) (err error) {
	isSet := cmd.Flags().Changed
	o.Kinds, err = apptest.ParseKinds(o.faults, o.Hosts)
	if err != nil {
		return console.Usagef("--faults: %w", err)
	}
	o.Inject, err = apptest.ParseKinds(o.inject, o.Hosts)
	if err != nil {
		return console.Usagef("--inject: %w", err)
	}
	if !isSet("plan") {
		if !isSet("seed") {
			o.Seed = 1 + rand.Uint64N(randomSeeds)
		}
		return nil
	}
	// Only explicit flags override the plan's settings.
	if !isSet("hosts") {
		o.Hosts = 0
	}
	if !isSet("duration") {
		o.Duration = 0
	}
	o.Plan, err = apptest.ReadPlan(o.plan, o.Hosts, o.Duration)
	if err != nil {
		return console.Usagef("--plan: %w", err)
	}
	o.Hosts = o.Plan.Hosts
	o.Duration = o.Plan.Duration
	o.Seed = 0
	if isSet("seed") || isSet("faults") {
		cmd.PrintErrln("zyre: warning: --seed and --faults have no effect with --plan")
	}
	return nil
}

// checkCommands verifies that all commands of the test can start on this machine.
func (o *appOptions) checkCommands() error {
	if err := execute.Check(o.Command); err != nil {
		return fmt.Errorf("%w%s", err, commandHint(o.Command, err))
	}
	o.AnnounceInjections()
	if err := o.CheckSupport(); err != nil {
		return err
	}
	if err := o.CheckCommands(); err != nil {
		return console.Usagef("%w", err)
	}
	return nil
}

// commandHint returns advice to append to err, the reason why command cannot start, or "".
func commandHint(command []string, err error) string {
	if len(command) == 0 {
		return ""
	}
	name := command[0]
	switch {
	case errors.Is(err, os.ErrPermission):
		return "; a script needs chmod +x"
	case !strings.Contains(name, "/") && execute.Check([]string{"./" + name}) == nil:
		return "; did you mean " + usertext.Line(apptest.Quote("./"+name)) + "?"
	case strings.ContainsAny(name, " ="):
		return "; to run a shell command line, use -- sh -c 'LINE'"
	}
	return ""
}

func (o *appOptions) run(cmd *cobra.Command) error {
	lifecycle.CatchUrgentSignals(cmd.Context()) // The plan and the report are saved even if the terminal closes.
	if err := o.ClaimDir(); err != nil {
		return fmt.Errorf("--dir: %w", err)
	}
	defer o.ReleaseDir()
	if err := checkHTML(cmd, o.html); err != nil { // It may be inside --dir, which exists now.
		return err
	}
	if o.Dir != "" {
		if err := outfile.Check(cmd, filepath.Join(o.Dir, "faults.plan"), outfile.Plan); err != nil {
			return fmt.Errorf("--dir: %w", err)
		}
	}
	if err := o.PrepareDir(cmd.Context()); err != nil {
		return stopped(cmd.Context(), fmt.Errorf("--dir: %w", err))
	}
	var edited []string
	defer func() { o.FinishDir(edited...) }()
	if o.Dir != "" {
		_, _ = o.SavePlan() // This one remains only if the tester is killed. An error recurs below.
	}
	out := appPrinter{console.NewPrinter(cmd.OutOrStdout(), o.json), console.PaletteOf(cmd.OutOrStdout())}
	r, err := apptest.Run(cmd.Context(), o.Config, out.event)
	if r == nil {
		return stopped(cmd.Context(), err)
	}
	edited = r.Edited
	planPath, saveErr := r.SavePlan()
	if saveErr != nil {
		cmd.PrintErrln("zyre: warning: cannot save the plan; pass a writable --dir:", usertext.Line(saveErr.Error()))
	}
	planWasPiped := o.Plan != nil && !disk.SaveReplaces(o.plan)
	if planWasPiped && planPath != "" { // The repeat could not read it again.
		r.Config.Plan.Path = planPath
		r.Config.Duration = max(r.Config.Duration, r.Record.Duration)
	}
	out.report(r, planPath)
	if o.html != "" {
		err = errors.Join(err, disk.Save(o.html, 0o644, r.HTML))
	}
	switch {
	case r.Incomplete != "":
		err = errors.Join(fmt.Errorf("the test did not finish: %s", r.Incomplete), err)
	case !r.OK():
		err = errors.Join(errors.New("the test failed"), err)
	}
	return errors.Join(err, out.Flush())
}
