// Command zyre-demo runs the same demo as "zyre demo". It contains nothing else, so it compiles in a
// fraction of the time.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/demo"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

const usage = `Run a few nodes on the loopback interface, and explain each step.

Usage:
  zyre-demo [--pace time]

Flags:
  --pace time   time to pause between steps, at most %v (default %v)
`

func main() {
	ctx, streams := lifecycle.OwnProcess()
	code := streams.Finish(run(ctx, streams))
	lifecycle.EndByInterrupt(ctx, code)
	os.Exit(code)
}

// run returns the exit code, and the message for standard error.
func run(ctx context.Context, streams *lifecycle.Streams) (code int, message string) {
	pace := flag.Duration("pace", demo.DefaultPace, "")
	carolPort := flag.Int(demo.CarolFlag, 0, "")
	flag.CommandLine.SetOutput(streams.Stderr())
	flag.Usage = func() { fmt.Fprintf(streams.Stderr(), usage, demo.MaxPace, demo.DefaultPace) }
	flag.CommandLine.Init("zyre-demo", flag.ContinueOnError)
	if err := flag.CommandLine.Parse(os.Args[1:]); errors.Is(err, flag.ErrHelp) {
		return 0, ""
	} else if err != nil {
		return 2, "" // Parse has printed it.
	}
	if flag.NArg() > 0 {
		return 2, describe(fmt.Errorf("unexpected argument %q: the only option is --pace", flag.Arg(0)))
	}
	if err := demo.CheckPace(*pace); err != nil {
		return 2, describe(err)
	}

	var err error
	if *carolPort != 0 {
		err = demo.RunCarol(ctx, streams.Stdout(), *carolPort)
	} else {
		err = demo.Run(ctx, streams.Stdout(), demo.Options{Pace: *pace})
	}
	if err != nil {
		return 1, describe(err)
	}
	return 0, ""
}

func describe(err error) string { return "zyre-demo: " + console.Message(err) + "\n" }
