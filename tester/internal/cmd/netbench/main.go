// Command netbench measures hosts in network namespaces, for the tables of
// docs/reference/performance.md. It needs root on Linux, iproute2 and nftables.
//
//	netbench -program FILE paths   reverse connections and relays, with that zyre program
//	netbench wifi [ROW...]         emulated Wi-Fi; with ZYRE_TEST_ENCRYPT=1, the nodes encrypt
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/zyremesh/go-zyre/tester/actor"
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "netbench:", err)
		os.Exit(1)
	}
}

func run() error {
	if flag.Arg(0) == hostArgument {
		return actor.Serve(os.Stdin, os.Stdout)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	switch flag.Arg(0) {
	case "paths":
		return benchPaths(ctx)
	case "wifi":
		return benchWiFi(ctx, flag.Args()[1:])
	}
	return errors.New("expected paths or wifi after the flags")
}
