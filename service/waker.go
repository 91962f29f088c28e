package service

import "context"

// maxSpareWakers limits how many wakers a Mesh keeps for later calls.
const maxSpareWakers = 64

// A waker wakes the goroutine of one call.
type waker struct {
	wake     chan struct{} // signaled when the call's state may have changed, or the Mesh has ended
	index    int           // its place in wakers.all
	isAsleep bool          // its goroutine is in Mesh.await, and signal has not been called since
}

// signal wakes the goroutine, and reports whether that has made it ready to run.
func (w *waker) signal() bool {
	signal(w.wake)
	wasAsleep := w.isAsleep
	w.isAsleep = false
	return wasAsleep
}

// wait blocks until the waker is signaled, or ctx is done.
func (w *waker) wait(ctx context.Context) error {
	done := ctx.Done()
	if done == nil {
		<-w.wake // This costs much less than a select.
		return nil
	}
	select {
	case <-w.wake:
		return nil
	case <-done:
		return ctx.Err()
	}
}

// wakers tracks the calls of this node. Mesh.end wakes each of them, which costs less than if all calls
// also waited for one shared channel. The Mesh's mu guards the fields.
type wakers struct {
	all    []*waker // first those in use, then the spare ones
	active int      // number of calls in progress
}

// take returns a waker for a new call.
func (ws *wakers) take() *waker {
	if ws.active == len(ws.all) {
		ws.all = append(ws.all, &waker{wake: make(chan struct{}, 1), index: ws.active})
	}
	ws.active++
	return ws.all[ws.active-1]
}

// release takes back the waker of a call that has ended.
func (ws *wakers) release(w *waker) {
	select {
	case <-w.wake:
	default:
	}
	ws.active--
	other := ws.all[ws.active]
	other.index = w.index
	ws.all[other.index] = other
	w.index = ws.active
	ws.all[w.index] = w
	if last := len(ws.all) - 1; last >= ws.active+maxSpareWakers {
		ws.all[last] = nil
		ws.all = ws.all[:last]
	}
}

// wakeAll wakes all calls in progress.
func (ws *wakers) wakeAll() {
	for _, w := range ws.all[:ws.active] {
		signal(w.wake)
	}
}
