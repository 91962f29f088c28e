package workload

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/tester/internal/poll"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// ReadingInterval is the time between two readings of the step Sense.
	ReadingInterval = 20 * time.Millisecond
	readingSize     = 5000
	// floodSize is the size of each message of the step Flood.
	floodSize = 100
)

// A reading is the beginning of a sensor's message. All hosts have the same clock.
type reading struct {
	Number int64
	Taken  int64 // Unix time in nanoseconds
}

// readEvents counts events until the node has closed.
func (s *Station) readEvents() {
	for ev, err := range s.node.Events(context.Background()) {
		if err != nil {
			return
		}
		s.count(&ev)
	}
}

func (s *Station) count(ev *zyre.Event) {
	s.eventsMu.Lock()
	defer s.eventsMu.Unlock()
	switch ev.Kind {
	case zyre.Whisper:
		s.received.Add(int64(len(ev.Frames[0])))
	case zyre.Shout:
		var r reading
		if _, err := binary.Decode(ev.Frames[0], binary.BigEndian, &r); err == nil {
			s.newest.Store(&r)
		}
	case zyre.Evasive:
		s.events.Evasive++
	case zyre.Exit:
		if len(s.events.Exits) < maxExits {
			s.events.Exits = append(s.events.Exits, ev.Reason)
		}
	}
}

func (s *Station) flood(ctx context.Context, size int) error {
	for message := range slices.Chunk(make([]byte, size), floodSize) {
		if err := s.node.Whisper(ctx, s.server.ID, message); err != nil {
			return err
		}
	}
	return nil
}

func (s *Station) sense(ctx context.Context, readings int) (err error) {
	message := make([]byte, readingSize)
	var r reading
	ended := poll.Until(ctx, ReadingInterval, func() bool {
		r = reading{r.Number + 1, time.Now().UnixNano()}
		_, _ = binary.Encode(message, binary.BigEndian, r) // the message has room
		err = s.node.ShoutLatest(string(Server), "sensor", message)
		return err != nil || r.Number == int64(readings)
	})
	return errors.Join(err, ended)
}

// watch samples the age of the newest reading at even intervals, as a display would show
// it, so the time between arrivals counts too.
func (s *Station) watch(ctx context.Context, last int) (time.Duration, error) {
	var ages []time.Duration
	err := poll.Until(ctx, pollInterval, func() bool {
		r := s.newest.Load()
		if r == nil {
			return false
		}
		ages = append(ages, time.Since(time.Unix(0, r.Taken)))
		return r.Number == int64(last)
	})
	if err != nil {
		return 0, fmt.Errorf("the last reading did not arrive: %w", err)
	}
	return median(ages)
}
