// Package device is part of the command zyre-device.
package device

import (
	"github.com/zyremesh/go-zyre/cmd/internal/menu"
)

// Main runs the program.
func Main() int {
	root := menu.New("zyre-device", menu.Large{})
	root.Long = `zyre-device is a smaller build of zyre for embedded devices. It omits chat, top,
the log collector, bridges, benchmarks and testers. Where the help of a command
shows "zyre", type "zyre-device" instead.`
	root.Example = `  zyre-device pipe --low-power                 # a node for your own program
  zyre-device receive firmware -- ./install.sh  # install updates
  zyre-device log write "pump started"`
	return menu.Main(root)
}
