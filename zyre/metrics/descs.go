package metrics

import "github.com/prometheus/client_golang/prometheus"

// gauges lists the series that are read from the node at scrape time.
var gauges []*prometheus.Desc

func desc(name, help string, labels ...string) *prometheus.Desc {
	d := prometheus.NewDesc(name, help, labels, nil)
	gauges = append(gauges, d)
	return d
}

// These series are read from the node when they are collected.
var (
	info           = desc("zyre_node_info", "ID and name of this node, as labels; always 1.", "id", "name")
	peersByState   = desc("zyre_peers", "Connected peers, by liveness state.", "state")
	connections    = desc("zyre_connections", "TCP connections in both directions, including those being dialed.")
	messages       = desc("zyre_messages_total", "ZRE messages queued to peers and read from them, by direction.", "direction")
	foreign        = desc("zyre_foreign_messages_total", "Messages dropped because they are not ZRE version 2.")
	beacons        = desc("zyre_beacons_total", "Beacons received from other nodes.")
	refused        = desc("zyre_refused_connections_total", "Refused connections to the inbox, by reason.", "reason")
	otherKey       = desc("zyre_other_key_total", "Connections closed because the peer's ID is known with a different key.")
	otherCluster   = desc("zyre_other_cluster_total", "Refused HELLOs from nodes of other clusters.")
	waitingEvents  = desc("zyre_waiting_events", "Events that the application has not received yet.")
	waitingBytes   = desc("zyre_waiting_event_bytes", "Bytes of content in those events.")
	queuedMessages = desc("zyre_queued_messages", "Messages to all peers that the network has not accepted yet.")
	longestQueue   = desc("zyre_longest_queue_messages", "Messages in the longest queue to any peer.")
	roundTrip      = desc("zyre_rtt_seconds", "Round-trip latency of the most recent PING to each peer.", "stat")
	peerRoundTrip  = desc("zyre_peer_rtt_seconds", "Round-trip latency of the most recent PING.", "peer", "name")
	peerQueued     = desc("zyre_peer_queued_messages", "Messages to the peer that the network has not accepted yet.", "peer", "name")
	peerQuiet      = desc("zyre_peer_quiet_seconds", "Time since the last message from the peer.", "peer", "name")
	gossipHubs     = desc("zyre_gossip_hubs", "Gossip hubs that this node is connected to.")
	swimMembers    = desc("zyre_swim_members", "Members of the SWIM group, including this node; 0 without SWIM.")

	resumed       = desc("zyre_resumed_sessions_total", "Sessions that this node has resumed on a new connection.")
	retransmitted = desc("zyre_retransmitted_messages_total", "Whispers and shouts sent again when a session was resumed.")
	lost          = desc("zyre_lost_messages_total", "Messages sent by this node that may have been lost, according to EXIT events.")

	topicPublished = desc("zyre_topic_published_messages_total", "Messages published on topics, including retained values.")
	topicDelivered = desc("zyre_topic_delivered_messages_total", "Messages that subscriptions have returned to the application.")
	topicDropped   = desc("zyre_topic_dropped_messages_total", "Messages dropped because a subscription was full.")
	topicRetained  = desc("zyre_topic_retained_values", "Topics whose latest value this node retains.")

	openStreams = desc("zyre_open_streams", "Streams in both directions that are not closed.")
	streams     = desc("zyre_streams_total", "Attempts to open a stream, by direction and outcome.", "direction", "outcome")
)
