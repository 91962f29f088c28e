// Package bridge connects the meshes of several sites through a NATS server. It forwards the shouts of
// selected groups and the calls of selected services. All other traffic stays local.
//
//	node, err := zyre.Start(ctx, zyre.Config{Name: "bridge"})
//	defer node.Shutdown(ctx)
//	br, err := bridge.Connect(ctx, node, bridge.Config{URL: "nats://hub:4222", Site: "berlin", Groups: []string{"CHAT"}})
//
// For failover, run two bridges at each site. One is active, and the other takes over within seconds. A
// bridge needs a dedicated node and reads its events, so that node must not set zyre.Config.Discard.
//
// If a node shouts faster than the link to the server allows, its shouts queue up in the bridge's
// node, and delay those of other nodes. If you expect such traffic, shorten that queue by setting
// Limits.EventMsgs to about 2000 in the zyre.Config of the bridge's node.
package bridge
