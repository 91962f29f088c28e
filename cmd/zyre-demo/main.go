// Command zyre-demo runs the same demo as "zyre demo". It contains nothing else, so it compiles in a
// fraction of the time.
package main

import (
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
	pace := flag.Duration("pace", demo.DefaultPace, "")
	carolPort := flag.Int(demo.CarolFlag, 0, "")
	flag.Usage = func() { fmt.Fprintf(os.Stderr, usage, demo.MaxPace, demo.DefaultPace) }
	flag.Parse()
	if flag.NArg() > 0 {
		exit(2, fmt.Errorf("unexpected argument %q: the only option is --pace", flag.Arg(0)))
	}
	if err := demo.CheckPace(*pace); err != nil {
		exit(2, err)
	}

	ctx := lifecycle.UntilSignal()
	var err error
	if *carolPort != 0 {
		err = demo.RunCarol(ctx, os.Stdout, *carolPort)
	} else {
		err = demo.Run(ctx, os.Stdout, demo.Options{Pace: *pace})
	}
	if err != nil {
		exit(1, err)
	}
}

func exit(code int, err error) {
	fmt.Fprintln(os.Stderr, "zyre-demo:", console.Message(err))
	os.Exit(code)
}
