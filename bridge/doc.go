// Package bridge joins the meshes of several sites over a NATS server: shouts of chosen
// groups and calls of chosen services cross, and everything else stays local.
//
//	node, err := zyre.Start(ctx, zyre.Config{Name: "bridge"})
//	defer node.Shutdown(ctx)
//	br, err := bridge.Connect(ctx, node, bridge.Config{URL: "nats://hub:4222", Site: "berlin", Groups: []string{"CHAT"}})
//
// Run two bridges at each site: one acts, and the other takes over within seconds. A
// bridge needs a node of its own, whose events it receives, so that node must not have
// zyre.Config.Discard. If a member may shout more than can cross, set the node's
// Limits.EventMsgs to about 2000: these shouts wait in front of those of other members.
package bridge
