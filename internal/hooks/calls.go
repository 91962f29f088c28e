package hooks

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Outcome classifies the result of a call. The set is fixed, so a peer cannot add to it.
type Outcome uint8

// The outcomes of calls.
const (
	CallOK         Outcome = iota
	CallFailed             // a code from 500 to 599, or a broken response
	CallRejected           // a code from 400 to 499, or an invalid request
	CallDenied             // refused by the roster's rules
	CallBusy               // refused for lack of capacity
	CallNoInstance         // the service is not offered
	CallTimeout            // a deadline or an idle timeout has expired
	CallCanceled           // the caller has stopped waiting
	CallInDoubt            // the instance disappeared before it answered
	NumOutcomes
)

// Call describes a call of package service that has ended.
type Call struct {
	// Service is the name without its endpoint. It is empty if the name is invalid, or if a peer has
	// called a service that this node does not offer.
	Service    string
	IsIncoming bool
	Outcome    Outcome
	// Duration is negative for an incoming call that was refused on arrival.
	Duration time.Duration
}

// CallObservers passes calls from package service to package metrics, so that neither imports the
// other. The zero value is empty and safe for concurrent use.
type CallObservers struct {
	changing  sync.Mutex
	observers atomic.Pointer[[]*func(Call)] // copied on write; nil if there are none
}

// Add makes Report call f until remove is called. f runs concurrently and under the locks of the
// node, so it must return immediately.
func (o *CallObservers) Add(f func(Call)) (remove func()) {
	o.change(func(all []*func(Call)) []*func(Call) { return append(all, &f) })
	return func() {
		o.change(func(all []*func(Call)) []*func(Call) {
			return slices.DeleteFunc(all, func(other *func(Call)) bool { return other == &f })
		})
	}
}

// change replaces the list with an edited copy.
func (o *CallObservers) change(edit func([]*func(Call)) []*func(Call)) {
	o.changing.Lock()
	defer o.changing.Unlock()
	all := edit(slices.Clone(o.list()))
	if len(all) == 0 {
		o.observers.Store(nil)
		return
	}
	o.observers.Store(&all)
}

func (o *CallObservers) list() []*func(Call) {
	if all := o.observers.Load(); all != nil {
		return *all
	}
	return nil
}

// IsActive reports whether there is an observer. Without one, calls need not be timed or classified.
func (o *CallObservers) IsActive() bool { return o.observers.Load() != nil }

// Report passes c to every observer.
func (o *CallObservers) Report(c Call) {
	for _, f := range o.list() {
		(*f)(c)
	}
}
