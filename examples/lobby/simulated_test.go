//go:build long

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// terminal is the screen and the keyboard of one run of the lobby.
type terminal struct {
	keys io.Writer
	mu   sync.Mutex
	text string
}

func (s *terminal) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text += string(p)
	return len(p), nil
}

func (s *terminal) count(line string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(s.text, line)
}

func (s *terminal) people() int { return s.count("is here") - s.count("has left") }

// laptop is a host that runs the lobby.
type laptop struct {
	*zyretest.Host
	*terminal
}

func addLaptop(lan *zyretest.LAN, name string) *laptop {
	l := new(laptop)
	l.Host = lan.Host(name, func(ctx context.Context, _ string) error {
		in, keys := io.Pipe()
		defer keys.Close()
		screen := &terminal{keys: keys}
		l.terminal = screen
		node, err := zyre.Start(ctx, zyre.Config{Name: name, Discard: true})
		if err != nil {
			return err
		}
		defer node.Shutdown(ctx)
		return enter(ctx, node, in, screen)
	})
	return l
}

func TestTheBoardMergesAfterAPartition(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addLaptop(lan, "ann")
		bob := addLaptop(lan, "bob")
		time.Sleep(5 * time.Second)

		lan.Partition(ann.Host)
		fmt.Fprintln(ann.keys, "topic lunch")
		time.Sleep(time.Hour)
		if bob.count(`"ann" has left`) != 1 || bob.count("lunch") != 0 {
			t.Error("bob does not notice the partition")
		}

		lan.Heal()
		time.Sleep(time.Minute)
		if bob.people() != 2 || bob.count("lunch") != 1 {
			t.Error("bob does not see ann and her topic")
		}
	})
}

func TestAllNodesRecoverAfterChaos(t *testing.T) {
	// This does the same as long.Pick, which an example cannot import.
	duration := 10 * time.Minute
	if os.Getenv("ZYRE_TEST_LONG") == "1" {
		duration = time.Hour
	}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		laptops := []*laptop{addLaptop(lan, "ann"), addLaptop(lan, "bob"), addLaptop(lan, "cy")}
		lan.Chaos(duration, zyretest.AllFaults)
		time.Sleep(2 * time.Minute)
		for _, l := range laptops {
			if l.people() != len(laptops) {
				t.Errorf("%s sees %d people", l, l.people())
			}
		}
	})
}
