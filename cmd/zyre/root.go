package main

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/bench"
	"github.com/zyremesh/go-zyre/cmd/internal/bridgecmd"
	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/menu"
	"github.com/zyremesh/go-zyre/cmd/internal/mqtt"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd"
	"github.com/zyremesh/go-zyre/cmd/internal/top"
)

func newRoot() *cobra.Command {
	root := menu.New("zyre", menu.Large{
		Chat:   chat.NewCommand(),
		Top:    top.NewCommand(),
		Log:    logcmd.New(),
		Bridge: bridgecmd.New(),
		MQTT:   mqtt.NewCommand(),
		Demo:   newDemo(),
		Bench:  bench.NewCommand(),
		Tester: testercmd.New(),
		Man:    newMan(),

		Charsets: lookupCharset,
	})
	root.Long = `Run a node in a peer-to-peer mesh. Nodes on a local network discover each other
without a server, and exchange messages, calls, files and shared state.`
	root.Example = `  zyre demo                       # run a demo mesh; needs no network
  zyre peers                      # list the nodes on this network
  zyre sub 'home/#'               # print the messages on these topics
  zyre pub home/temperature 21.5  # send a message to the subscribers
  zyre serve date -- date         # offer a command as a service
  zyre call date                  # call it from any other node
  zyre chat --open                # chat with everybody on this network`
	return root
}
