package leasecmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// newGuard returns the hidden command that "lease hold" in release 0.1.0 uses to start its job. A
// 0.1.0 standby that is still running invokes it after an upgrade has replaced the executable. Each
// line of standard input is the term's new expiry on the boot clock.
func newGuard() *cobra.Command {
	return &cobra.Command{
		Use:    "guard -- COMMAND...",
		Hidden: true,
		Args:   cli.Wants(1, -1, "COMMAND..."),
		RunE:   runGuard,
	}
}

func runGuard(cmd *cobra.Command, args []string) error {
	lines := bufio.NewReader(cmd.InOrStdin())
	var until atomic.Int64
	read := func() bool {
		var next int64
		_, err := fmt.Fscanln(lines, &next)
		if err == nil {
			until.Store(next)
		}
		return err == nil
	}
	if !read() {
		return errors.New("lease guard is for internal use by lease hold")
	}
	signals := make(chan os.Signal, 2)
	go func() {
		for read() {
		}
		signals <- os.Kill // The holder has died.
	}()
	lifecycle.SecondSignal(cmd.Context()) // The holder sends another SIGTERM if it loses the lease.
	defer context.AfterFunc(cmd.Context(), func() { signals <- syscall.SIGTERM })()
	jobs := execute.NewSupervisor()
	defer jobs.Close()
	err := jobs.Run(context.Background(), &execute.Command{
		Args:    args,
		Stdin:   strings.NewReader(""),
		Stdout:  cmd.OutOrStdout(),
		Stderr:  cmd.ErrOrStderr(),
		Until:   func() time.Duration { return time.Duration(until.Load()) },
		Signals: signals,
	})
	if failed, ok := errors.AsType[*execute.FailedError](err); ok {
		return &cli.ExitError{Code: failed.Code}
	}
	return err
}
