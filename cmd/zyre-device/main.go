// Command zyre-device is zyre for small devices. It omits chat, top, the log collector, the NATS and
// MQTT bridges, the demo, benchmarks and testers.
package main

import (
	"os"

	"github.com/zyremesh/go-zyre/cmd/internal/device"
)

func main() { os.Exit(device.Main()) }
