package farm

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxParallel limits --parallel.
const maxParallel = 1 << 20

// serveFlags holds the flags of "zyre serve".
type serveFlags struct {
	mesh       cli.MeshFlags
	parallel   int
	workspace  string
	size       int64
	allowSetup bool
	drain      execute.Drain
}

// NewServe returns the command "serve".
func NewServe() *cobra.Command {
	var f serveFlags
	cmd := &cobra.Command{
		Use:   "serve NAME -- COMMAND...",
		Short: "Offer a service: run a command for each call",
		Long: `Offer a service to the mesh, and run COMMAND for each call. The command reads
the request from standard input, and its standard output is the answer. A
nonzero exit code fails the call, with the last line of standard error as the
message. The environment contains ZYRE_SERVICE, ZYRE_CALLER (an ID) and
ZYRE_CALLER_NAME. The caller's authenticated identity is in ZYRE_PEER_KEY,
ZYRE_PEER_MEMBER and ZYRE_PEER_ROLES.

--parallel limits how many commands run concurrently. At that limit, further
calls go to other nodes. On Ctrl-C or SIGTERM, zyre stops accepting calls and
waits for running commands. A second signal stops them and all their child
processes.

With --workspace, the jobs of "zyre call --each --with DIR" run in a copy of the
caller's DIR. Jobs get the variables ZYRE_JOB_NUMBER, ZYRE_JOB_SLOT (from 1 to
--parallel) and ZYRE_BUILD_CACHE, a directory kept between runs. --allow-setup
lets callers run setup and teardown commands, and set environment variables.
Both flags let callers run any code on this host, so they need a secure mesh:
see "zyre roster --help".`,
		Example: `  zyre serve upper -- tr a-z A-Z
  zyre serve test --workspace ~/jobs -- xargs go test   # on each machine`,
		Args: f.checkArgs,
		RunE: f.serve,
	}
	fs := cmd.Flags()
	cli.IntVar(fs, &f.parallel, "parallel", 1, "run up to `N` commands concurrently").Positive()
	cli.PathVar(fs, &f.workspace, "workspace", "store callers' files in this `directory`")
	cli.SizeVar(fs, &f.size, "workspace-size", "20G", "maximum total `size` of the workspace")
	fs.BoolVar(&f.allowSetup, "allow-setup", false, "accept --setup, --teardown and --env from callers")
	cli.DrainVar(cmd.Flags(), &f.drain.Limit)
	f.mesh.Add(cmd)
	return cmd
}

func (f *serveFlags) checkArgs(cmd *cobra.Command, args []string) error {
	if at := cmd.ArgsLenAtDash(); at != 1 {
		return console.Usagef("expected one NAME, then -- and a command, as in: zyre serve upper -- tr a-z A-Z")
	}
	if err := service.CheckName(args[0]); err != nil {
		return &console.UsageError{Err: err}
	}
	isRelativePath := len(args) > 1 && filepath.IsLocal(args[1]) && filepath.Base(args[1]) != args[1]
	if f.workspace != "" && isRelativePath {
		return nil // A command such as ./test.sh comes with the caller's tree.
	}
	return execute.Check(args[1:])
}

// openWorkspace returns nil without --workspace.
func (f *serveFlags) openWorkspace(cmd *cobra.Command, name string) (*tree.Workspace, error) {
	switch {
	case f.workspace == "" && cmd.Flags().Changed("workspace-size"):
		return nil, console.Usagef("--workspace-size needs --workspace")
	case f.workspace == "":
		return nil, nil
	case strings.Contains(name, "."):
		return nil, console.Usagef("--workspace cannot be used with an endpoint: pass only the service name, without a dot")
	}
	space, err := tree.OpenWorkspace(cmd.Context(), f.workspace, f.size)
	if err != nil {
		return nil, fmt.Errorf("--workspace: %w", err)
	}
	for _, path := range space.Inherited() {
		cmd.PrintErrf("zyre: build tools in jobs may pick up %s: choose a --workspace outside that project\n", console.Escape(path))
	}
	return space, nil
}

func (f *serveFlags) serve(cmd *cobra.Command, args []string) error {
	lifecycle.PrintsDiagnostics(cmd.Context())
	name := args[0]
	if err := f.refuseOpenMesh(); err != nil {
		return err
	}
	f.drain.Prepare(cmd.Context(), cmd.ErrOrStderr())
	space, err := f.openWorkspace(cmd, name)
	if err != nil {
		return err
	}
	commands := execute.NewSupervisor()
	defer commands.Close()
	signals := &signalLog{}
	commands.OnSIGTERM(signals.noteBroadcast)
	f.mesh.Discard = true
	return f.mesh.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		if err := f.mesh.AwaitServeRule(ctx, cmd, m.Node(), name); err != nil {
			return err
		}
		f.warn(cmd, m.Node(), name, args[1])
		command := &Command{Service: name, Args: args[1:], Supervisor: commands, Node: m.Node(), Stderr: cmd.ErrOrStderr()}
		h := &handler{command: command, out: out}
		w, err := Serve(m, WorkerConfig{
			Service: name, Slots: min(f.parallel, maxParallel), Workspace: space, AllowSetup: f.allowSetup, Run: h.answer,
			Warn:    func(err error) { cmd.PrintErrf("zyre: %s\n", console.Escape(err.Error())) },
			signals: signals,
		})
		if err != nil {
			return err
		}
		out.Linef("%s offers %s", console.NameWithID(m.Node().Name(), m.Node().ID()), name)
		if err := out.Flush(); err != nil {
			return err
		}
		<-ctx.Done()
		if lifecycle.FirstSignal(ctx) == syscall.SIGTERM {
			signals.noteSIGTERM()
			if runtime.GOOS == "windows" { // There, it stands for a console event, which all processes receive.
				signals.noteBroadcast()
			}
		}
		return f.drain.Finish(commands, w.Close)
	})
}

// codeFlag returns the flag that lets callers run any code, or "".
func (f *serveFlags) codeFlag() string {
	switch {
	case f.workspace != "":
		return "--workspace"
	case f.allowSetup:
		return "--allow-setup"
	}
	return ""
}

func (f *serveFlags) refuseOpenMesh() error {
	if f.codeFlag() == "" {
		return nil
	}
	return f.mesh.RefuseOpenMesh("with " + f.codeFlag() + ", a stranger could run any code on this host")
}

// warn tells the user what callers will be able to do on this machine.
func (f *serveFlags) warn(cmd *cobra.Command, node *zyre.Node, name, program string) {
	switch {
	case f.codeFlag() == "":
		f.mesh.WarnOpenCommand(cmd, program)
	case node.Curve() != nil:
		cmd.PrintErrf("zyre: with %s, each peer that may call %q can run any code here;\n"+
			"a roster's rules can restrict the callers: see \"zyre roster --help\"\n", f.codeFlag(), name)
	}
}
