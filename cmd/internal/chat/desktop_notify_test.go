package chat

import (
	"strconv"
	"testing"
)

func TestABurstLeavesTheLatestOfEachTopic(t *testing.T) {
	n := NewNotifier()
	for i := range maxWaiting + 1 {
		topic := strconv.Itoa(i)
		n.Show(Notification{Topic: topic, Body: "first"})
		n.Show(Notification{Topic: topic, Subject: topic, Body: "second"})
	}
	n.Withdraw("1")
	for i := 2; i <= maxWaiting; i++ {
		if note, _ := n.next(); note.Topic != strconv.Itoa(i) || note.Body != "second" {
			t.Errorf("got %+v, want the second of topic %d", note, i)
		}
	}
	if note, ok := n.next(); ok {
		t.Errorf("%+v is still waiting", note)
	}
}

func TestAFloodNeitherDropsNorDelaysOtherOrigins(t *testing.T) {
	n := NewNotifier()
	flood := func(prefix string) {
		for i := range maxWaiting {
			n.Show(Notification{Topic: prefix + strconv.Itoa(i), Origin: "flooder"})
		}
	}
	flood("before")
	n.Show(Notification{Topic: "bob", Origin: "bob"})
	flood("after")
	first, _ := n.next()
	second, _ := n.next()
	if first.Topic != "bob" && second.Topic != "bob" {
		t.Errorf("got %q and %q, want bob", first.Topic, second.Topic)
	}
}

func TestWithdrawingTheReplacementStillRemovesTheOriginal(t *testing.T) {
	n := NewNotifier()
	n.Show(Notification{Topic: "room", Subject: "shown"})
	n.next()
	n.Show(Notification{Topic: "room", Subject: "waiting"})
	n.Withdraw("shown")
	n.Withdraw("waiting")
	if note, _ := n.next(); !note.isWithdrawn {
		t.Errorf("got %+v, want a removal", note)
	}
}
