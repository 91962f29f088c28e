// Command zyre is a Zyre node for people: it chats, listens, whispers and shouts on the
// mesh of the local network, lists the nodes there, runs benchmarks, and has a short
// demo.
//
// Results go to standard output, logs to standard error. The exit code is 0,
// 1 for a failure and 2 for wrong usage.
package main

import (
	"os"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/menu"
)

func main() { os.Exit(menu.Main(newRoot())) }
