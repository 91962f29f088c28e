package service

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// Handler handles a request and returns the response. ctx has the caller's deadline, unless the call
// has a [Key]. When the caller times out, ctx ends with context.DeadlineExceeded if it has a deadline,
// and is canceled otherwise. ctx is canceled when the caller cancels the call, or when a closing service
// stops waiting for its handlers. It is also canceled when the caller disconnects, unless the call has a Key.
//
// An error from [Fail] reaches the caller unchanged. A handler that has done no work can return
// [ErrBusy] to have the call sent to another instance. A [Failure] from a nested call keeps its code,
// unless it matches roster.ErrDenied. Any other error, including ErrBusy from a nested call, becomes
// a Failure with code 500. The caller also receives code 500 if the handler panics, calls
// runtime.Goexit, or returns a typed nil pointer as its error. An error returned after the deadline
// gets code 408.
//
// The response is copied after the handler has returned, and before another call gets its slot. A handler
// with [Parallel](1) can therefore build every response in the same buffer. Nothing else may change the
// response in between: do not return a buffer that a deferred call puts back into a pool, or one that is
// guarded by a lock that the handler releases. Pass such a buffer to [Request.Send] instead, or return a copy.
type Handler = func(ctx context.Context, r *Request) ([]byte, error)

// Request is an incoming call. Its Body can share a buffer with other messages, so copy it to keep it for long.
type Request struct {
	Name   string // the name that was called: service, or service.endpoint
	Key    string // the idempotency key that the caller set with [Key], or ""
	Caller zyre.ID
	Body   []byte // may be kept and returned, but must not be modified

	// CallerKey is the authenticated key of Caller when the call arrived. It is zero in an unencrypted
	// mesh. Node.Identity returns the caller's name and roles.
	CallerKey curve.Key

	exec *execution
}

// Line returns the value of a request header that the caller added with the [Line] option.
func (r *Request) Line(name string) string { return r.exec.line(name) }

// Send streams chunks of the response before the handler returns, and blocks until the caller has
// room for them. The handler's return value is sent as the final chunk. A caller that does not use
// [Mesh.Stream] receives all chunks concatenated. A chunk is limited to 2 MiB, and its buffer may
// be reused after Send returns, even with an error. Passing many small chunks to one Send is more
// efficient than sending each separately.
//
// If the call has a [Key], the chunks are buffered until the handler returns, and the whole response
// is limited to Limits.Message. Send then succeeds even if ctx has ended, because a retry can still
// use the response.
func (r *Request) Send(ctx context.Context, pieces ...[]byte) error {
	if err := goroutine.CheckReentry(r.exec.mesh.node); err != nil {
		return err
	}
	return r.exec.send(ctx, pieces)
}

// Fail creates an error for a handler to return. The caller receives it as a [Failure] with the same
// code and the first 1024 bytes of text. code must be between 400 and 599; otherwise the caller
// receives code 500.
func Fail(code int, text string) error { return &Failure{Code: code, Text: text} }

// ServeOption configures a service.
type ServeOption func(*Service)

// Parallel limits how many calls run concurrently. The default is Limits.Parallel, or 64.
func Parallel(n int) ServeOption { return func(s *Service) { s.parallel = n } }

// Waiting limits how many calls are queued. The default is Limits.Waiting, or 1024. With 0, a call that
// cannot start immediately goes to another instance.
func Waiting(n int) ServeOption {
	return func(s *Service) {
		s.waiting = n
		if n == 0 {
			s.waiting = -1 // To the engine, zero means the default.
		}
	}
}

// Also registers the same handler for additional endpoints of the service. All of these
// endpoints share one set of limits and one queue, and Request.Name identifies the one that was
// called.
func Also(endpoints ...string) ServeOption {
	endpoints = slices.Clone(endpoints)
	return func(s *Service) { s.also = endpoints }
}

// Version sets the version that [Mesh.Instances] and the $info endpoint report. If the service has
// several endpoints, they report the version of the one that was offered first.
func Version(v string) ServeOption { return func(s *Service) { s.version = v } }

// Metadata sets the metadata that [Mesh.Instances] and the $info endpoint report. It copies md. If the
// service has several endpoints, Instances reports the metadata of the one that was offered first.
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
	handlerStats      handlerStats
	callers           map[zyre.ID]bool // the connected peers that it has answered; guarded by the Mesh's mu
	isClosing         bool             // it is sealed or closed; guarded by the Mesh's mu
	layer             *hooks.Layer     // nil for $ping, $info and $stats
	shutdownErr       error            // why Shutdown has stopped waiting for it; guarded by the Mesh's mu
}

// group is a service of this node, with all its endpoints.
type group struct {
	name    string
	started time.Time
	own     []*Service // the application's
	system  []*Service // $ping, $info and $stats
}

// CheckName returns an error if name is not a valid name for Serve.
func CheckName(name string) error {
	if _, endpoint, ok := engine.Split(name); !ok || strings.HasPrefix(endpoint, "$") {
		return fmt.Errorf("service name %q: expected 1 to 64 letters, digits, - and _, optionally followed by a dot and an endpoint name of the same form", name)
	}
	return nil
}

// Serve offers a service, or one of its endpoints if name has the form "service.endpoint". Each
// endpoint has its own limits. The service has been announced when Serve returns. The error matches
// roster.ErrDenied if the roster's rules do not allow this node to serve it.
func (m *Mesh) Serve(name string, h Handler, opts ...ServeOption) (*Service, error) {
	if err := goroutine.CheckReentry(m.node); err != nil {
		return nil, err
	}
	if err := CheckName(name); err != nil {
		return nil, err
	}
	service, _, _ := engine.Split(name)
	s := &Service{mesh: m, name: name, version: "0.0.0", handler: h}
	for _, opt := range opts {
		opt(s)
	}
	if err := m.checkServe(s); err != nil {
		return nil, err
	}
	if h == nil {
		return nil, fmt.Errorf("service %q: the handler is nil", name)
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
		return nil, fmt.Errorf("service %q is already offered by this node", name)
	}
	g.own = append(g.own, s)
	m.hasServedApplication = m.hasServedApplication || s.isApplication()
	// The service is a layer of its own, so that it closes before what its handler uses.
	isPassive := strings.HasPrefix(name, naming.MapService) || strings.HasPrefix(name, naming.LeaseService)
	s.layer = &hooks.Layer{Name: fmt.Sprintf("service %q", name), Close: s.shutDown, IsEndpoint: s.isApplication(), IsPassive: isPassive}
	hooks.LayersOf(m.node).Add(s.layer)
	first := m.services[service] == nil
	if first {
		m.services[service] = g
		m.offerSystem(g)
	}
	m.engine.Discovered(m.nodeStart, service) // Only a new node has yet to find the other instances.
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
	s.callers = map[zyre.ID]bool{}
	s.offer = m.engine.Serve(s.name, s.parallel, s.waiting)
	if s.offer == nil {
		return false
	}
	s.offer.Ref = s
	_, endpoint, _ := engine.Split(s.name)
	s.offer.Unguarded = access.IsReservedService(s.name) || strings.HasPrefix(endpoint, "$")
	s.offer.KeysPerMember = hooks.Of(s).ReceivesLetters
	s.offer.IsRelayed = hooks.Of(s).Relayed
	for _, endpoint := range s.also {
		m.engine.Also(s.offer, g.name+"."+endpoint)
	}
	return true
}

// serves implements hooks.Mesh.Serves.
func (m *Mesh) serves(service string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	g := m.services[service]
	return g != nil && slices.ContainsFunc(g.own, func(s *Service) bool { return !s.isClosing && !hooks.Of(s).Relayed })
}
