package zyre_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// newest returns the number of the last reading that s has. Readings must be in order.
func (s *station) newest(t *testing.T) (last int) {
	for _, ev := range s.got(zyre.Shout) {
		n := int(ev.Frames[0][0])<<8 | int(ev.Frames[0][1])
		if n <= last {
			t.Fatalf("reading %d follows %d", n, last)
		}
		last = n
	}
	return last
}

// sense sends readings of 250 kB/s for 20 s, and returns the greatest age of the newest one at a
// member in the second half.
func sense(t *testing.T, sensor, member *station) (age time.Duration) {
	const interval = 10 * time.Millisecond
	reading := make([]byte, 2500)
	for n := 1; n <= 2000; n++ {
		copy(reading, []byte{byte(n >> 8), byte(n)})
		if err := sensor.ShoutLatest("G", "heat", reading); err != nil {
			t.Fatal(err)
		}
		time.Sleep(interval)
		if n > 1000 && n%17 == 0 {
			age = max(age, time.Duration(n-member.newest(t))*interval)
		}
	}
	return age
}

func TestReadingsStayFresh(t *testing.T) {
	for link, most := range map[zyretest.Link]time.Duration{
		{Rate: 125_000, Delay: 5 * time.Millisecond}: 400 * time.Millisecond,
		slowLinks["64kbit"]:                          2 * time.Second,
		slowLinks["rtt1s"]:                           2500 * time.Millisecond,
	} {
		overLink(t, link, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
			near := addStation(lan, "near", zyre.Config{})
			time.Sleep(time.Second)
			age := sense(t, ann, bob)
			t.Logf("%+v: %d readings, at most %v old", link, len(bob.got(zyre.Shout)), age)
			if age > most {
				t.Errorf("want %v at most", most)
			}
			if err := ann.Close(t.Context()); err != nil || bob.newest(t) != 2000 {
				t.Errorf("the last reading is %d, and Close returns %v", bob.newest(t), err)
			}
			near.want(t, zyre.Shout, 2000)
		})
	}
}

// The member's answers to PINGs wait behind its own message.
func TestReadingsReachAMemberThatSendsALongMessage(t *testing.T) {
	overLink(t, slowLinks["1Mbit"], zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		bob.Whisper(t.Context(), ann.ID(), make([]byte, 5<<20))
		if age := sense(t, ann, bob); age > 3*time.Second {
			t.Errorf("a reading is %v old", age)
		}
	})
}

func TestWaitingKeysAreBoundedAndAllArrive(t *testing.T) {
	cfg := zyre.Config{Limits: zyre.Limits{QueueMsgs: 100}}
	overLink(t, slowLinks["1Mbit"], cfg, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		ann.Whisper(t.Context(), bob.ID(), make([]byte, 1<<20))
		for _, value := range []string{"old", "new"} {
			for key := range 101 {
				err := ann.ShoutLatest("G", fmt.Sprint(key), []byte(value))
				if errors.Is(err, zyre.ErrSlowPeer) != (key == 100) {
					t.Errorf("key %d: %v", key, err)
				}
			}
		}
		time.Sleep(time.Minute)
		bob.want(t, zyre.Shout, 100)
		for _, ev := range bob.got(zyre.Shout) {
			if string(ev.Frames[0]) != "new" {
				t.Fatalf("%v", &ev)
			}
		}
	})
}
