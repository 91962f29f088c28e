package netlab

import (
	"testing"
	"time"
)

func TestAThrottledPortOfARadioReceivesAtItsRate(t *testing.T) {
	const frameSize, bytesPerSecond, seconds = 1000, 8000, 10
	r := &relay{delayed: newDelayQueue(), inlets: map[string]*inlet{}}
	r.throttle("slow", 8*bytesPerSecond)
	received := map[string]int{}
	now := time.Unix(1, 0)
	send := func(port string) { r.receive(now, port, frameSize, func() { received[port] += frameSize }) }
	for range seconds * 1000 {
		now = now.Add(time.Millisecond)
		send("slow")
		send("fast")
		r.advanceQueues(now)
	}
	if got, want := received["slow"], seconds*bytesPerSecond+burstSize; got > want || got < want-frameSize {
		t.Errorf("the throttled port received %d bytes, want %d", got, want)
	}
	if got, want := received["fast"], seconds*1000*frameSize; got != want {
		t.Errorf("another port received %d bytes, want %d", got, want)
	}
	if queued := len(r.inlets["slow"].frames) * frameSize; queued > burstSize+bytesPerSecond/10+frameSize {
		t.Errorf("%d bytes are queued", queued)
	}
	if next, waiting := r.advanceQueues(now); !waiting || !next.After(now) {
		t.Errorf("the next frame is due after %v; waiting: %v", next.Sub(now), waiting)
	}
	r.throttle("slow", 0)
	clear(received)
	send("slow")
	if received["slow"] != frameSize {
		t.Error("a frame was held back after the end of the limit")
	}
}
