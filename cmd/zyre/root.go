package main

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/bench"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/calls"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/demo"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/doctor"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/files"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/hub"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/keys"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/leases"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/maps"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/members"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mesh"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/meshlog"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/post"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/sites"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/testcmd"
)

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "zyre",
		Short: "Talk to the Zyre nodes of your network",
		Long: `zyre is a node of a Zyre mesh: programs on one network that find each other
without a server, whisper to one peer, shout to a group, and notice who leaves.`,
		Example: `  zyre demo                         # see a mesh at work; needs no network
  zyre chat                         # chat with everybody on this network
  zyre chat --interface lo          # the same among terminals of this computer
  zyre peers                        # who is there?
  zyre shout CHAT "lunch is ready"  # one message to a group`,
		Version: cli.Version(),
	}
	root.SetVersionTemplate("zyre {{.Version}}\n")
	group(root, "talk", "Talk to nodes",
		chat.New(), suggest(mesh.NewWhisper(), "send", "msg", "tell"), suggest(mesh.NewShout(), "send", "broadcast"),
		post.NewPost(), post.NewInbox(), post.NewLetters(), calls.NewServe(), calls.NewCall())
	group(root, "share", "Share files, state and jobs",
		suggest(files.NewPublish(), "send", "upload", "share"), suggest(files.NewReceive(), "download"), files.NewTrack(), files.NewFilemq(),
		maps.New(), suggest(leases.New(), "lock"))
	group(root, "look", "Look at the mesh, and find nodes",
		suggest(mesh.NewPeers(), "members", "nodes", "who"), suggest(mesh.NewTop(), "status", "monitor"), mesh.NewListen(), mesh.NewPing(),
		calls.NewServices(), suggest(doctor.New(), "status", "diagnose"), meshlog.New(), hub.New(), suggest(sites.New(), "join", "site", "nats"))
	group(root, "secure", "Secure a mesh", suggest(members.New(), "invite", "join", "init"), keys.NewKeygen(), keys.NewKeyring())
	group(root, "develop", "Develop and test", demo.New(), bench.New(), suggest(testcmd.New(), "test"))
	root.AddCommand(cli.NewVersion(), cli.NewMan())
	return root
}

// group adds commands to root that its help lists under title.
func group(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = id
	}
	root.AddCommand(commands...)
}

// suggest makes the program suggest cmd when a user types one of these words instead.
func suggest(cmd *cobra.Command, words ...string) *cobra.Command {
	cmd.SuggestFor = words
	return cmd
}
