// Package topic is the pure engine behind Node.Publish and Node.Subscribe. The protocol is in
// docs/protocols/topics.md.
//
// A node with subscriptions joins naming.TopicGroup. Other nodes ask each member for its
// filters, once, and are then notified of every change. A node keeps the filters of all peers in one
// tree, and appends each message to the outbox of every peer that has a match. The driver whispers
// the outboxes, so messages that are published in quick succession share a whisper.
//
// Until a member has answered, all messages are held for it and filtered afterwards. If the answer is
// late, it is sent them unfiltered, so no subscriber misses any: see hold.go. A leaf asks only when it first publishes,
// and until the answer, it relies on a preview that the member has sent when they connected.
//
// What a member announces affects only that member. It misses the messages that exceed its size limit,
// and it is sent every message if its filters exceed their budget.
package topic
