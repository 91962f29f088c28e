package zyre_test

import (
	"errors"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// On a slow link the preambles arrive late, as they do from a busy host, so the inbox evicts some.
func TestDialsThatABusyInboxEvictsAreRepeated(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{})
		bob := addStation(lan, "bob", zyre.Config{Limits: zyre.Limits{HalfOpenPerAddr: 4}})
		time.Sleep(time.Second)
		if _, err := bob.Listen("tcp", ":80"); err != nil {
			t.Fatal(err)
		}
		lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 10_000})
		var dials sync.WaitGroup
		for range 10 {
			dials.Go(func() {
				if _, err := ann.Dial(t.Context(), "tcp", "bob:80"); err != nil {
					t.Error(err)
				}
			})
		}
		dials.Wait()
	})
}

func TestADialThatCannotSucceedFailsSoon(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{})
		addStation(lan, "deaf", zyre.Config{})
		time.Sleep(time.Second)
		start := time.Now()
		_, err := ann.Dial(t.Context(), "tcp", "deaf:80")
		if took := time.Since(start); !errors.Is(err, syscall.ECONNREFUSED) || took > 20*time.Millisecond {
			t.Errorf("without a listener: %v after %v", err, took)
		}

		addStation(lan, "full", zyre.Config{Limits: zyre.Limits{ConnsPerAddr: 1}})
		time.Sleep(2 * time.Second)
		start = time.Now()
		_, err = ann.Dial(t.Context(), "tcp", "full:80")
		namesLimit := err != nil && strings.Contains(err.Error(), "ConnsPerAddr")
		if took := time.Since(start); !namesLimit || took > time.Second {
			t.Errorf("with a full inbox: %v after %v", err, took)
		}
	})
}
