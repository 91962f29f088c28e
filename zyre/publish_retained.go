package zyre

import "context"

// PublishRetained publishes the current value of a topic. An empty payload clears the value.
func (n *Node) PublishRetained(topic string, payload []byte) error {
	return n.Publish(context.Background(), topic, payload)
}
