package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAFirstPublicationDoesNotWaitForBystanders(t *testing.T) {
	for _, isLeaf := range []bool{false, true} {
		t.Run(fmt.Sprint("leaf=", isLeaf), func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				laptop := addTopicHost(lan, "laptop", smallHold)
				laptop.subscribe(t, "chat/#")
				cfg := smallHold
				cfg.Leaf = isLeaf
				robot, dashboard := addTopicHost(lan, "robot", cfg), addTopicHost(lan, "dashboard", smallHold)
				dashboard.subscribe(t, "other")
				s := dashboard.subscribe(t, "camera")
				lan.Partition(laptop.host)
				start := time.Now()
				robot.publishBulk(t, "camera", 100)
				if err := robot.Flush(t.Context()); err != nil || time.Since(start) > time.Second {
					t.Errorf("Flush returns %v after %v", err, time.Since(start))
				}
				if err := robot.Shutdown(t.Context()); err != nil || time.Since(start) > 2*time.Second {
					t.Errorf("Shutdown returns %v after %v", err, time.Since(start))
				}
				check.Equal(t, "messages at the subscriber", len(readAll(s)), 100)
			})
		})
	}
}

// This is the remedy that the guide shows.
func TestABlockedSubscriberDelaysOnlyItsOwnTopics(t *testing.T) {
	withTopicHosts(t, smallHold, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		laptop := addTopicHost(lan, "laptop", smallHold)
		laptop.subscribe(t, "camera")
		alarms := sub.subscribe(t, "alarm")
		lan.Partition(laptop.host)
		var err error
		for i := 0; i < 1000 && err == nil; i++ {
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			err = pub.Publish(ctx, "camera", make([]byte, 100_000))
			cancel()
		}
		check.Equal(t, "a frame was skipped", errors.Is(err, zyre.ErrSlowPeer), true)
		start := time.Now()
		pub.publish(t, "alarm", "collision")
		check.Equal(t, "the time to publish", time.Since(start), 0)
		wantMessages(t, alarms, "alarm=collision")
	})
}

func TestAnIdleLeafIsNotSentTheChangesOfFilters(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gateway := addTopicHost(lan, "gateway", zyre.Config{})
		first := gateway.subscribe(t, "a")
		idle, reader := addTopicHost(lan, "idle", zyre.Config{Leaf: true}), addTopicHost(lan, "reader", zyre.Config{Leaf: true})
		reader.subscribe(t, "commands")
		toIdle, toReader := idle.countReceived(), reader.countReceived()
		wantBytes := func(when string, want int) {
			time.Sleep(time.Second)
			check.Equal(t, "bytes "+when, [2]int64{toIdle.Swap(0), toReader.Swap(0)}, [2]int64{int64(want), int64(want)})
		}
		gateway.subscribe(t, "a")
		first.Close()
		wantBytes("without a new filter", 0)
		gateway.subscribe(t, "b")
		wantBytes("at the first new filter", len("ZTOP1 FILTERS?#\n"))
		for i := range 10 {
			gateway.subscribe(t, fmt.Sprint(i)).Close()
		}
		wantBytes("afterwards", 0)
	})
}

func TestALeafReachesASubscriptionThatIsNewerThanItsPreview(t *testing.T) {
	withLeafPublisher(t, smallHold, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		sub.subscribe(t, "other")
		s := sub.subscribe(t, "door")
		lan.Partition(sub.host)
		time.AfterFunc(3*time.Second, lan.Heal)
		pub.publish(t, "door", "open")
		check.NoError(t, pub.Close(t.Context()))
		wantMessages(t, s, "door=open")
	})
}

func TestCloseDoesNotWaitToExchangeFilters(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, laptop, sub *topicHost) {
		s := sub.subscribe(t, "a")
		lan.Partition(laptop.host)
		s.Close()
		time.Sleep(time.Millisecond)
		start := time.Now()
		if err := sub.Close(t.Context()); err != nil || time.Since(start) > 2*time.Second {
			t.Errorf("Close returns %v after %v", err, time.Since(start))
		}
	})
}

func TestOnlyAPublisherWaitsForAMemberThatNeverAnswers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		mute := addTopicHost(lan, "mute", muteMember)
		toMute := mute.countReceived()
		node := addTopicHost(lan, "node", zyre.Config{})
		check.Equal(t, "pending members", len(hooks.Of(node.Node).Discovery(true).Pending), 0)
		time.Sleep(time.Minute)
		check.Equal(t, "the log", node.log.String(), "")
		node.publishBulk(t, "a", 1)
		time.Sleep(100 * time.Millisecond)
		check.Equal(t, "messages sent to the member", toMute.Load()/100_000, 1)
	})
}

func TestAnApplicationThatJoinsTheTopicGroupItselfGetsTheMessages(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addTopicHost(lan, "sub", zyre.Config{}).subscribe(t, "a")
		own := addTopicHost(lan, "own", zyre.Config{Groups: []string{naming.TopicGroup}})
		_, err := own.Handle("ZTOP1 ", func(*zyre.Event) {})
		check.NoError(t, err)
	})
}
