package pipe

import (
	"cmp"
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/service"
)

// The bounds of what one program serves.
const (
	maxServed   = 256  // names
	maxParallel = 1024 // calls to one name
)

// serveLane has the requests that add services.
const serveLane = "serve"

// errEnded tells a caller that its call may have run.
var errEnded = service.Fail(502, "the program has ended before it has answered")

// A server has the services of a program, and the calls that wait for its answer.
type server struct {
	ended chan struct{} // closed when no more answers can come

	mu      sync.Mutex
	used    bool // the program has asked to serve
	names   map[string]bool
	waiting map[uint64]chan reply // by the ID of our request
	lastID  uint64
}

// A reply is what the program has answered.
type reply struct {
	content []byte
	err     error
}

type serveParams struct {
	Service  string `json:"service" need:"true"`
	Parallel int    `json:"parallel"`
}

// serve offers a service. Its first call may overtake the response.
func (s *session) serve(p serveParams) (task, error) {
	if err := cmp.Or(service.CheckName(p.Service), lookup.CheckOwnService(s.node, p.Service)); err != nil {
		return task{}, errorf(codeParams, "%s", console.Message(err))
	}
	if p.Parallel < 0 || p.Parallel > maxParallel {
		return task{}, errorf(codeParams, "parallel %d: want 1 to %d", p.Parallel, maxParallel)
	}
	var options []service.ServeOption
	if p.Parallel > 0 {
		options = append(options, service.Parallel(p.Parallel))
	}
	s.served.use()
	return task{lane: serveLane, run: func(context.Context) (any, error) {
		return done{}, s.served.add(p.Service, func() error {
			_, err := s.mesh.Serve(p.Service, s.ask, options...) // It ends with the mesh.
			return err
		})
	}}, nil
}

// A request is a call as the program gets it.
type request struct {
	Service string `json:"service"`
	body
	Peer string `json:"peer"`
	Name string `json:"name"`
	console.Proof
}

// ask passes a call to the program, and waits for its answer.
func (s *session) ask(ctx context.Context, r *service.Request) ([]byte, error) {
	id, answer, forget := s.served.expect()
	defer forget()
	line := lineOf(id, "call", request{
		Service: r.Name, body: bodyOf(r.Body),
		Peer: r.Caller.String(), Name: lookup.CallerName(s.node, r.Caller, r.CallerKey), Proof: console.ProofOf(s.node, r.CallerKey),
	})
	if s.served.hasEnded() && r.Caller == s.node.ID() {
		return nil, errEnded // The call would wait for this node, and the node's end for the call.
	}
	if s.served.hasEnded() || s.out.offer(ctx, line) != nil {
		return nil, service.ErrBusy // The program has not seen the call, so another node may take it.
	}
	select {
	case a := <-answer:
		return a.content, a.err
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-s.served.ended:
	}
	select {
	case a := <-answer: // It was in one of the last lines.
		return a.content, a.err
	default:
		return nil, errEnded
	}
}

func (v *server) use() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.used = true
}

func (v *server) isUsed() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.used
}

// add starts a service, unless the program has it already. Only one goroutine calls it at a time.
func (v *server) add(name string, start func() error) error {
	v.mu.Lock()
	isKnown := v.names[name]
	count := len(v.names)
	v.mu.Unlock()
	if isKnown {
		return nil
	}
	if count == maxServed {
		return errorf(codeFailed, "a program may serve %d names", maxServed)
	}
	if err := start(); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.names[name] = true
	return nil
}

// offers reports whether the program serves a name, or an endpoint of it.
func (v *server) offers(name string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	for served := range v.names {
		if served == name || strings.HasPrefix(served, name+".") {
			return true
		}
	}
	return false
}

// expect returns the ID for a request to the program, and where its answer will come.
func (v *server) expect() (id json.RawMessage, answer <-chan reply, forget func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.lastID++
	key := v.lastID
	answers := make(chan reply, 1)
	v.waiting[key] = answers
	return strconv.AppendUint(nil, key, 10), answers, func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		delete(v.waiting, key)
	}
}

// answer passes a response of the program to its call, if that still waits. bad says what is
// wrong with the line. The error says what is wrong with the response; the call then fails.
func (v *server) answer(m *message, bad error) error {
	var r reply
	switch {
	case bad != nil:
	case m.Error != nil:
		r.err = failureOf(m.Error)
	default:
		var result body
		if bad = decode(m.Result, &result); bad == nil {
			r.content, bad = result.bytes()
		}
	}
	if bad != nil {
		bad = errorf(codeRequest, "the response to %.40s: %v", m.ID, bad)
		r.err = service.Fail(500, "the program has given an invalid answer")
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	id, _ := strconv.ParseUint(string(m.ID), 10, 64) // No request has the ID 0.
	if bad == nil && (id == 0 || id > v.lastID) {
		return errorf(codeRequest, "no call had the id %.40s: answer with the number of the request", cmp.Or(string(m.ID), "null"))
	}
	if answers, ok := v.waiting[id]; ok {
		delete(v.waiting, id)
		answers <- r
	}
	return bad
}

// failureOf keeps the code of a program if services have it.
func failureOf(e *rpcError) error {
	if e.Code < 400 || e.Code > 599 {
		return service.Fail(500, e.Message)
	}
	return service.Fail(e.Code, e.Message)
}

// end fails the calls that the program has, and sends later ones to other nodes.
func (v *server) end() { close(v.ended) }

func (v *server) hasEnded() bool {
	select {
	case <-v.ended:
		return true
	default:
		return false
	}
}
