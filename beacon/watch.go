package beacon

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

const (
	// idleRescan is the time between two scans while the system reports no change.
	idleRescan = 30 * time.Second
	// debounceDelay is the time from a report of a change to the scan. Changes come in groups, as
	// when an address replaces another.
	debounceDelay = 100 * time.Millisecond
)

// watcher is the goroutine that scans the interfaces of the host for all Beacons of the
// process. It also writes their logs, so that neither sending nor receiving waits for a
// log handler.
type watcher struct {
	wake chan struct{} // holds a token after a request
	stop chan struct{}
	done chan struct{} // closed when the goroutine has ended

	mu      sync.Mutex
	beacons []*Beacon // replaced, never changed
}

func newWatcher() *watcher {
	w := &watcher{wake: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{})}
	stopReports, _ := netif.Notify(w.request) // Without reports, run polls.
	go w.run(stopReports)
	return w
}

// close stops the goroutine and waits for it.
func (w *watcher) close() {
	close(w.stop)
	<-w.done
}

func (w *watcher) add(b *Beacon) {
	w.mu.Lock()
	w.beacons = append(slices.Clip(w.beacons), b)
	w.mu.Unlock()
	w.request()
}

// remove reports whether b was the last one.
func (w *watcher) remove(b *Beacon) (last bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.beacons = slices.DeleteFunc(slices.Clone(w.beacons), func(o *Beacon) bool { return o == b })
	return len(w.beacons) == 0
}

// members returns the Beacons and the shortest of their rescan times.
func (w *watcher) members() ([]*Beacon, time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	every := time.Hour
	for _, b := range w.beacons {
		every = min(every, b.rescan)
	}
	return w.beacons, every
}

// request asks for a scan soon. It never waits.
func (w *watcher) request() { clock.Wake(w.wake) }

// run scans periodically. If the system reports changes, run scans after each report instead, at
// most once per interval, and otherwise only every idleRescan. A request does not postpone the next
// scan. stopReports is nil if the system reports nothing.
func (w *watcher) run(stopReports func()) {
	defer close(w.done)
	polls := stopReports == nil
	if !polls {
		defer stopReports()
	}
	var s netif.Scanner
	last := time.Now()
	requested := last // when the first request since the last scan came; zero without one
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		_, every := w.members()
		wait := time.Until(last.Add(every))
		switch {
		case polls:
		case requested.IsZero():
			wait = max(wait, time.Until(last.Add(idleRescan)))
		default:
			wait = max(wait, time.Until(requested.Add(min(every, debounceDelay))))
		}
		timer.Reset(wait)
		select {
		case <-w.stop:
			return
		case <-w.wake:
			requested = cmp.Or(requested, time.Now())
			continue
		case <-timer.C:
		}
		if !polls {
			s = netif.Scanner{} // a full scan, which also sees an address move
		}
		last = time.Now()
		requested = time.Time{}
		w.scanOnce(&s)
	}
}

// scanOnce scans once, and passes the result to every Beacon. It requests another scan if
// something has failed.
func (w *watcher) scanOnce(s *netif.Scanner) {
	members, _ := w.members() // before the scan: Beacons that are opened meanwhile scan themselves
	ifaces, err := s.Scan()
	for _, b := range members {
		b.ifacesChanged(ifaces, err)
		b.writeLog()
		hasFailedToJoin := err == nil && b.sockets != nil && !b.sockets.joinedAll()
		if err != nil || hasFailedToJoin {
			w.request()
		}
	}
}
