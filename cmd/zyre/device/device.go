// Package device is part of the command zyre-device.
package device

import (
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/menu"
)

// Main runs the program.
func Main() int {
	root := menu.New("zyre-device", menu.Large{})
	root.Long = `zyre-device is zyre for small computers: the same commands, without chat, top,
the collector of logs, bridges, benchmarks and testers. Examples say "zyre" for
both programs.`
	root.Example = `  zyre-device pipe --low-power                 # a node for your own program
  zyre-device receive firmware -- ./install.sh  # take updates
  zyre-device log write "pump started"`
	return menu.Main(root)
}
