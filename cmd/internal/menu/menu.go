// Package menu assembles the command trees of zyre and zyre-device, and expands wildcards on
// Windows.
package menu

import (
	"cmp"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/doctor"
	"github.com/zyremesh/go-zyre/cmd/internal/farm"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/filemqcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/fleet"
	"github.com/zyremesh/go-zyre/cmd/internal/leasecmd"
	"github.com/zyremesh/go-zyre/cmd/internal/mapcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/pipe"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
	"github.com/zyremesh/go-zyre/cmd/internal/track"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
)

// Large contains the commands that would make zyre-device too large. A nil command is replaced by one that
// refers the user to the full program.
type Large struct {
	Chat, Top, Log, Bridge, MQTT, Demo, Bench, Tester, Man *cobra.Command

	Charsets junit.Charsets // the encodings of "call --junit-from" that need tables
}

// New returns the root command of the program with that name.
func New(name string, large Large) *cobra.Command {
	root := &cobra.Command{Use: name, Short: "Communicate with Zyre nodes on your network"}
	cli.AddVersionFlag(root)
	post, inbox, letters := letterCommands()
	cli.AddGroup(root, "Send and receive messages",
		cmp.Or(large.Chat, unavailableCommand("chat")),
		suggest(meshcmd.NewWhisper(), "send", "msg", "tell"),
		suggest(meshcmd.NewShout(), "send", "broadcast"),
		suggest(meshcmd.NewPub(), "send", "topic"), suggest(meshcmd.NewSub(), "subscribe", "topic"),
		post, inbox, letters,
		farm.NewServe(), farm.NewCall(large.Charsets),
		suggest(pipe.NewCommand(), "rpc", "stdio"))
	cli.AddGroup(root, "Share files and state",
		suggest(publish.NewCommand(), "send", "upload", "share"),
		suggest(transfer.NewReceive(), "download"),
		fleet.NewCommand(),
		track.NewCommand(), filemqcmd.New(), mapcmd.New(),
		suggest(leasecmd.New(), "lock"))
	cli.AddGroup(root, "Inspect and connect the mesh",
		suggest(meshcmd.NewPeers(), "members", "nodes", "who"),
		suggest(cmp.Or(large.Top, unavailableCommand("top")), "status", "monitor"),
		suggest(meshcmd.NewListen(), "monitor"), meshcmd.NewPing(), farm.NewServices(),
		suggest(doctor.NewCommand(), "status", "diagnose"),
		cmp.Or(large.Log, writeOnlyLogCommand()), meshcmd.NewGossip(),
		suggest(cmp.Or(large.Bridge, unavailableCommand("bridge")), "join", "site", "nats"),
		suggest(cmp.Or(large.MQTT, unavailableCommand("mqtt")), "broker", "mosquitto"))
	cli.AddGroup(root, "Secure a mesh",
		suggest(rostercmd.New(), "invite", "join", "init"), rostercmd.NewKeygen(), rostercmd.NewKeyring())
	cli.AddGroup(root, "Develop and test",
		cmp.Or(large.Demo, unavailableCommand("demo")),
		cmp.Or(large.Bench, unavailableCommand("bench")),
		suggest(cmp.Or(large.Tester, unavailableCommand("tester")), "test"))
	root.AddCommand(cli.NewVersion(), cmp.Or(large.Man, unavailableCommand("man")))
	root.AddCommand(helpTopics()...)
	cli.Feature(root, "demo", "peers", "pub", "sub", "serve", "call", "publish", "receive", "chat", "pipe", "roster", "doctor")
	addConfusionHints(root)
	return root
}

// Main runs the command line of the process under root, and returns the exit code.
func Main(root *cobra.Command) int {
	if runtime.GOOS == "windows" {
		expandWildcards(root)
	}
	return cli.Main(root)
}

// suggest makes the program suggest cmd when a user types one of these words instead.
func suggest(cmd *cobra.Command, words ...string) *cobra.Command {
	cmd.SuggestFor = words
	return cmd
}
