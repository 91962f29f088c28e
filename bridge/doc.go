// Package bridge connects the meshes of several sites through a NATS server. It forwards the shouts of
// selected groups and the calls of selected services. All other traffic stays local.
//
//	node, err := zyre.Start(ctx, zyre.Config{Name: "bridge"})
//	defer node.Shutdown(ctx)
//	br, err := bridge.Connect(ctx, node, bridge.Config{URL: "nats://hub:4222", Site: "berlin", Groups: []string{"CHAT"}})
//
// For failover, run two bridges at each site. One is active, and the other takes over within seconds. A
// bridge reads the events of its node, so the application must not read them or set
// zyre.Config.Discard. Services, topics and all other layers can share that node.
//
// If a node shouts faster than the link to the server allows, its shouts queue up in the bridge's
// node, and delay those of other nodes. If you expect such traffic, shorten that queue by setting
// Limits.EventMsgs to about 2000 in the zyre.Config of the bridge's node.
//
// # Credentials
//
// For "zyre bridge", --tlsca requires TLS, and trusts only those CAs. The environment variables are
// less strict than the flags, because they might have been set for another NATS server:
//
//   - NATS_CREDS is used only if there is no user in the URL, no --creds and no --nkey. NATS_NKEY
//     is the last choice.
//   - NATS_CA adds to the system's CAs.
//   - A variable is ignored, with a message, if its file is invalid or the server does not need it.
//     NATS_CA and NATS_CERT require TLS even then.
//
// The bridge never prints the password in its URL. Special characters in that password need
// escaping in only two cases: write %25 for a % that precedes two hex digits, and %2C for a comma
// if the password also contains @, because commas separate server URLs. If you escape one
// character, escape all other special characters too, or the password is taken literally.
//
// # Slow links
//
// Per round trip, a bridge sends at most 256 KiB of shouts, or one larger message. The same limit
// applies to each call's response. A NATS server disconnects a client if one write takes over 10 s.
// Without TLS, the built-in server ("zyre bridge --hub") keeps waiting while the write makes
// progress.
//
// # Failures
//
// [Connect] fails if it cannot reach the server. "zyre bridge" keeps trying, and reports the
// failure once a minute, but exits with code 1 if the error is permanent, such as a rejected login
// or certificate. Once a bridge has connected, it never stops trying to reconnect.
//
// A shout may arrive twice if it is in flight when a bridge is killed or freezes for 2 s, or when
// both of a site's bridges lose their server connections. Identical shouts within 2 s of a failover
// may be merged into one. Each bridge logs the lost shouts that it detects, with their origin,
// count and cause, at most every 10 s.
//
// When a bridge applies backpressure to a node, other nodes' shouts wait behind a few thousand of
// that node's shouts.
//
// If no other site exports a service, a call to it waits, and the bridge logs the reason after 6 s.
// If a link or the remote bridge fails, the call fails with code 502. If the remote host loses
// power, detecting that takes minutes, unless you lower the server's ping_interval. A response that
// exceeds the server's max_payload is split into parts, unless the caller is a plain NATS client.
//
// A bridge logs a missing roster permission, and picks up rule changes within about 2 s.
//
// # Clusters
//
// A NATS micro service is visible in all clusters, unless its subjects start with
// zyre.CLUSTER.call., which limits it to that cluster.
package bridge
