//go:build unix

package releases

import "testing"

// TestTopicsBetweenReleases has a subscriber that runs a, and publishers that run b.
func TestTopicsBetweenReleases(t *testing.T) {
	publish := func(m *mesh, a, b string) {
		subscriber := m.join(a, "sub", "home/+/temperature", "alarm/#")
		for _, topic := range []string{"home/küche/temperature", "alarm", "alarm/door/front"} {
			m.start(b, "pub", topic, "21.5", "--name=sensor", wait).Finish(fields{"type": "SENT"})
			want := fields{"topic": topic, "name": "sensor", "text": "21.5", "dropped": nil}
			if got := subscriber.Expect(fields{"type": "MESSAGE"}); !got.Has(want) {
				m.Errorf("got %v, want %v", got, want)
			}
		}
	}
	t.Run("open", func(t *testing.T) { bothWays(t, "topics", publish) })
	t.Run("encrypted", func(t *testing.T) {
		bothWays(t, "topics", func(m *mesh, a, b string) {
			m.encrypt()
			publish(m, a, b)
		})
	})
}
