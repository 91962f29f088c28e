package service

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// Handler answers a request. ctx ends when the caller gives up or exits, and when the
// service has ended. The answer is then not sent. The caller gets an error made by Fail
// unchanged. ErrBusy says that the handler has not begun, and sends the call to another
// instance. Any other error is a failure with code 500, also the ErrBusy or the refusal by
// the rules of a call that the handler has made itself.
type Handler = func(ctx context.Context, r *Request) ([]byte, error)

// Request is a call as its handler sees it.
type Request struct {
	Name   string // the name that was called: service, or service.endpoint
	Key    string // the caller's option Key; "" if it has none
	Caller zyre.ID
	Body   []byte // must not be changed

	// CallerKey is the key that Caller had proved when the call arrived. It is zero in an open
	// mesh. Node.Identity has the name and roles of the caller.
	CallerKey curve.Key

	exec *execution
}

// Line returns the value of a line that the caller added with the option Line.
func (r *Request) Line(name string) string { return r.exec.engineRun.Line(name) }

// Send sends pieces of the answer, and waits until the caller has room for them. The last
// piece is what the handler returns. A caller that does not stream gets all pieces as one
// answer. A piece may have 2 MiB, and may be reused. Many short ones cost less in one call.
func (r *Request) Send(ctx context.Context, pieces ...[]byte) error {
	return r.exec.send(ctx, pieces)
}

// Fail returns an error that a handler answers with. code is 400 to 599.
func Fail(code int, text string) error { return &Failure{Code: code, Text: text} }

// ServeOption changes one service.
type ServeOption func(*Service)

// Parallel bounds how many calls run at once: 64 if not set.
func Parallel(n int) ServeOption { return func(s *Service) { s.parallel = n } }

// Waiting bounds how many calls wait for their turn: 1024 if not set. With 0, a call that
// cannot run at once goes to another instance.
func Waiting(n int) ServeOption {
	return func(s *Service) {
		s.waiting = n
		if n == 0 {
			s.waiting = -1 // To the engine, zero means the default.
		}
	}
}

// Also offers the handler under other endpoints of the same service too. All of them
// share its limits and its queue; Request.Name says which one was called.
func Also(endpoints ...string) ServeOption {
	endpoints = slices.Clone(endpoints)
	return func(s *Service) { s.also = endpoints }
}

// Version is told to peers that ask for it.
func Version(v string) ServeOption { return func(s *Service) { s.version = v } }

// Metadata is told to peers that ask for it.
func Metadata(md map[string]string) ServeOption {
	md = maps.Clone(md)
	return func(s *Service) { s.metadata = md }
}

// Service is one endpoint that this node offers.
type Service struct {
	serviceHooks
	mesh              *Mesh
	name, version     string
	metadata          map[string]string
	handler           Handler
	parallel, waiting int
	also              []string
	offer             *engine.Offer
	group             *group
	figures           figures
}

// group is a service of this node, with all its endpoints.
type group struct {
	name    string
	started time.Time
	own     []*Service // the application's
	system  []*Service // $ping, $info and $stats
}

// CheckName returns an error if a service can't have a name.
func CheckName(name string) error {
	if _, endpoint, ok := engine.Split(name); !ok || endpoint != "" && endpoint[0] == '$' {
		return fmt.Errorf("service name %q: want 1 to 64 letters, digits, - and _, and perhaps a dot and an endpoint of the same kind", name)
	}
	return nil
}

// Serve offers a service, or an endpoint of one as "service.endpoint". Each endpoint has
// its own limits. When Serve returns, the service is announced. If the rules of the roster do
// not let this node serve it, the error matches roster.ErrDenied.
func (m *Mesh) Serve(name string, h Handler, opts ...ServeOption) (*Service, error) {
	if err := CheckName(name); err != nil {
		return nil, err
	}
	if h == nil {
		return nil, fmt.Errorf("service %q: the handler is nil", name)
	}
	service, _, _ := engine.Split(name)
	s := &Service{mesh: m, name: name, version: "0.0.0", handler: h}
	for _, opt := range opts {
		opt(s)
	}
	if err := m.checkServe(s); err != nil {
		return nil, err
	}
	m.mu.Lock()
	if !m.isOpen() {
		m.mu.Unlock()
		return nil, zyre.ErrClosed
	}
	g := m.services[service]
	if g == nil {
		g = &group{name: service, started: virtual.Now(m.node.Network())}
	}
	if !m.offer(g, s) {
		m.mu.Unlock()
		return nil, fmt.Errorf("service %q is offered by this node already", name)
	}
	g.own = append(g.own, s)
	first := m.services[service] == nil
	if first {
		m.services[service] = g
		m.offerSystem(g)
	}
	m.engine.Joined(m.node.ID(), service)
	m.perform()
	m.mu.Unlock()
	if err := m.announce(service); err != nil {
		return nil, errors.Join(err, s.Close(context.Background()))
	}
	return s, nil
}

// offer offers a service. The caller must hold mu.
func (m *Mesh) offer(g *group, s *Service) bool {
	s.group = g
	s.offer = m.engine.Serve(s.name, s.parallel, s.waiting)
	if s.offer == nil {
		return false
	}
	s.offer.Ref = s
	s.offer.KeysPerMember = hooks.Of(s).KeysPerMember
	for _, endpoint := range s.also {
		m.engine.Also(s.offer, g.name+"."+endpoint)
	}
	return true
}
