package pipe

import (
	"errors"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// An offerKind says what the client accepts under a service name.
type offerKind string

const (
	callOffer   offerKind = "calls"
	letterOffer offerKind = "letters"
)

// An offer is a service name that the client has registered. It may still be waiting for rules that
// allow it.
type offer struct {
	kind      offerKind
	isStarted bool // guarded by server.mu

	starting sync.Mutex // held during start
	start    func() error
}

// addOffer calls start to serve a name, unless the name is already served. If the rules deny it,
// addOffer returns the refusal, and calls start again once they allow it: a device that boots
// without a network may have an outdated roster. It must be called from serveLane.
func (s *session) addOffer(name string, kind offerKind, start func() error) error {
	o, isNew, err := s.served.register(name, kind, start)
	if err != nil {
		return err
	}
	err = s.served.start(o)
	if !errors.Is(err, access.ErrDenied) {
		if err != nil && isNew {
			s.served.unregister(name)
		}
		return err
	}
	if isNew {
		s.workers.Go(func() { s.startWhenAllowed(name, o) })
	}
	return errorf(codeDenied, "%s; serving starts when newer rules allow it", console.Message(err))
}

// startWhenAllowed starts an offer that was denied, unless the input ends first.
func (s *session) startWhenAllowed(name string, o *offer) {
	for lookup.AwaitServeRule(s.inputOpen, s.node, name) == nil {
		err := s.served.start(o)
		switch {
		case errors.Is(err, access.ErrDenied): // The rules have changed again.
			continue
		case err != nil:
			warn(s.stderr, "cannot serve %s: %s", name, console.Message(err))
		default:
			warn(s.stderr, "the rules now allow serving %s", name)
		}
		return
	}
}

// register returns the offer for a name, and creates it if there is none.
func (srv *server) register(name string, kind offerKind, start func() error) (_ *offer, isNew bool, _ error) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	o := srv.names[name]
	switch {
	case o != nil && o.kind != kind:
		return nil, false, errorf(codeFailed, "the program already serves %s under the name %s: choose another name", o.kind, name)
	case o != nil:
		return o, false, nil
	case len(srv.names) == maxServed:
		return nil, false, errorf(codeFailed, "a program may serve at most %d names", maxServed)
	}
	o = &offer{kind: kind, start: start}
	srv.names[name] = o
	return o, true, nil
}

func (srv *server) unregister(name string) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	delete(srv.names, name)
}

// start starts an offer unless it is already running.
func (srv *server) start(o *offer) error {
	o.starting.Lock()
	defer o.starting.Unlock()
	if o.isStarted { // It changes only while both locks are held.
		return nil
	}
	err := o.start()
	srv.mu.Lock()
	defer srv.mu.Unlock()
	o.isStarted = err == nil
	return err
}

// offers reports whether the client serves a name, or an endpoint of it.
func (srv *server) offers(name string) bool {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	for served, o := range srv.names {
		isMatch := served == name || strings.HasPrefix(served, name+".")
		if isMatch && o.isStarted {
			return true
		}
	}
	return false
}
