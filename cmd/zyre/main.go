// Command zyre runs a Zyre node from the command line. It chats, listens, whispers and shouts in the local
// mesh, lists its nodes, and runs benchmarks and a demo.
//
// Results go to standard output, and logs to standard error. The exit code is 0 for success, 1 for a failure
// and 2 for a usage error.
package main

import (
	"os"

	"github.com/zyremesh/go-zyre/cmd/internal/menu"
)

func main() { os.Exit(menu.Main(newRoot())) }
