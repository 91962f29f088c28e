//go:build long && unix

package releases

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// TestTopicsBetweenReleases has a subscriber that runs a, and publishers that run b.
func TestTopicsBetweenReleases(t *testing.T) {
	publish := func(m *mesh, a, b string) {
		subscriber := m.join(a, "sub", "home/+/temperature", "alarm/#")
		for _, topic := range []string{"home/küche/temperature", "alarm", "alarm/door/front"} {
			m.start(b, "pub", topic, "21.5", "--name=sensor", wait).Finish(fields{"type": "SENT"})
			m.expectMessage(subscriber, fields{"topic": topic, "name": "sensor", "text": "21.5", "dropped": nil})
		}
	}
	t.Run("open", func(t *testing.T) { bothWays(t, publish) })
	t.Run("encrypted", func(t *testing.T) {
		bothWays(t, func(m *mesh, a, b string) {
			m.encrypt()
			publish(m, a, b)
		})
	})
}

// TestRetainedValuesBetweenReleases has a publisher that runs a, and subscribers that run b.
func TestRetainedValuesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		early := m.join(b, "sub", "home/#")
		publisher := m.startPipe(a)
		ready, _ := publisher.Expect(fields{"method": "event"})["params"].(map[string]any)
		m.flags = []string{fmt.Sprint("--peer=", ready["endpoint"])}
		retain := func(topic, text string) {
			request(publisher, "publish", fields{"topic": topic, "text": text, "retain": true})
		}

		for _, change := range [][2]string{{"home/door", "open"}, {"home/lamp", "on"}, {"home/lamp", "off"}, {"home/door", ""}} {
			retain(change[0], change[1])
			m.expectMessage(early, fields{"topic": change[0], "text": change[1]})
		}

		// A later subscriber gets the last value once, and nothing for the cleared topic.
		late := m.keep(b, "sub", "home/#")
		m.expectMessage(late, fields{"topic": "home/lamp", "text": "off", "retained": true})
		request(publisher, "publish", fields{"topic": "home/lamp", "text": "flickers"})
		for _, subscriber := range []*hosttest.Process{early, late} {
			m.expectMessage(subscriber, fields{"topic": "home/lamp", "text": "flickers", "retained": nil})
		}
	})
}

// expectMessage checks the next message that zyre sub prints.
func (m *mesh) expectMessage(subscriber *hosttest.Process, want fields) {
	m.Helper()
	if got := subscriber.Expect(fields{"type": "MESSAGE"}); !got.Has(want) {
		m.Errorf("got %v, want %v", got, want)
	}
}
