package service

import "testing"

func TestSpareWakersAreLimitedAfterABurst(t *testing.T) {
	var ws wakers
	var burst []*waker
	for range 3 * maxSpareWakers {
		burst = append(burst, ws.take())
	}
	for _, w := range burst {
		ws.release(w)
	}
	if len(ws.all) != maxSpareWakers {
		t.Errorf("%d wakers are kept, want %d", len(ws.all), maxSpareWakers)
	}
}
