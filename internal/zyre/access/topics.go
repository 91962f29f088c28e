package access

import (
	"context"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
)

// TopicPrefix marks an object of the verb write as a topic, as in "write topic:home/{name}". Topics
// have no verb of their own, because a member rejects a roster with a verb that its release does not know.
const TopicPrefix = "topic:"

// writeTopic is the key under which a Policy stores the rules for topics. It is kept apart from Write
// so that a rule for maps, such as "write */status", never grants a topic.
const writeTopic Verb = "write topic"

// grantTopics records the topics that one object of a rule allows.
func (p *Policy) grantTopics(who, object string) {
	topics, isTopic := strings.CutPrefix(object, TopicPrefix)
	if !isTopic && object != Any {
		return
	}
	to := grantee{who, writeTopic}
	// A rule covers the topic that it names, and everything below it.
	p.grants[to] = append(p.grants[to], newPattern(writeTopic, topics), newPattern(writeTopic, topics+"/"+Any))
}

// AllowsTopic reports whether the owner of key may publish to topic.
func (p *Policy) AllowsTopic(key curve.Key, topic string) bool {
	return p.Allows(key, writeTopic, topic)
}

// CheckTopic is like Check for a peer that has published to topic.
func (g *Guard) CheckTopic(key curve.Key, topic string) error {
	policy := g.Policy()
	if policy.AllowsTopic(key, topic) {
		return nil
	}
	return g.refuse(policy, key, Write, TopicPrefix+topic)
}

// CheckOwnTopic is like CheckOwn for a topic that this node publishes to.
func (g *Guard) CheckOwnTopic(ctx context.Context, topic string) error {
	if g.CheckOwn(ctx, writeTopic, topic) == nil {
		return nil
	}
	return &Refusal{g.Self().String(), Write, TopicPrefix + topic}
}
