// Command zyre-device is zyre for small computers. It has the same commands, without those that
// need NATS, PostgreSQL or a window: chat, top, the collector of logs, bridges, benchmarks and testers.
package main

import (
	"os"

	"github.com/zyremesh/go-zyre/cmd/zyre/device"
)

func main() { os.Exit(device.Main()) }
