// Command benchpaths measures reverse connections and relays with the zyre program, on hosts in
// network namespaces. It prints how long a session takes to establish, and the throughput through a
// relay compared with a direct path. It needs root on Linux, iproute2 and nftables.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"
)

// runTimeout ends a single measurement that hangs.
const runTimeout = 2 * time.Minute

var (
	program   = flag.String("program", "", "absolute `path` of the zyre program")
	sessions  = flag.Int("sessions", 10, "number of sessions to establish for each row")
	pairs     = flag.Int("pairs", 3, "number of direct and relayed transfers for each row")
	megabytes = flag.Int("megabytes", 64, "size of each transfer")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "bench-paths:", err)
		os.Exit(1)
	}
}

func run() error {
	if *program == "" || min(*sessions, *pairs, *megabytes) < 1 {
		return errors.New("-program is required, and all numbers must be positive")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := printSetupTimes(ctx); err != nil {
		return err
	}
	fmt.Println()
	return printThroughput(ctx)
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
