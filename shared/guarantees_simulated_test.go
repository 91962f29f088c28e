package shared

import (
	"context"
	"testing"
	"time"
)

func TestWritesSurviveAPartitionUnlessOverruled(t *testing.T) {
	simulate(t, func(s *scene) {
		annHost := s.host("ann", 0)
		ann := s.open(annHost)
		bob := s.open(s.host("bob", 0))
		s.lan.Partition(annHost.Host)
		time.Sleep(time.Minute)
		s.set(ann, "own", "kept")
		s.set(ann, "color", "red")
		time.Sleep(time.Second)
		s.set(bob, "color", "blue")
		s.must(bob.Delete(s.Context(), "own")) // which this replica does not have

		ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
		defer cancel()
		var overruled []string
		for c, err := range ann.Watch(ctx, "") {
			switch {
			case err != nil: // the minute is over
			case c.Ready:
				s.lan.Heal()
			case c.Overruled:
				overruled = append(overruled, string(c.Old.Value))
			}
		}
		if len(overruled) != 1 || overruled[0] != "red" {
			s.Errorf("the overruled values are %q, want red", overruled)
		}
		s.want("color", "blue", ann, bob)
		s.want("own", "kept", ann, bob)
	})
}

func TestAWriteOutlivesItsWriterOnlyInAnotherReplica(t *testing.T) {
	simulate(t, func(s *scene) {
		alone := s.host("ann", 0)
		s.set(s.open(alone), "first", "lost")
		alone.Stop()
		bob := s.open(s.host("bob", 0))
		writer := s.host("cat", 0)
		s.set(s.open(writer), "second", "kept")
		time.Sleep(time.Second)
		writer.Kill()
		time.Sleep(time.Minute)
		s.want("first", "", bob)
		s.want("second", "kept", bob)
	})
}
