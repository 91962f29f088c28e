package service

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// Instance is a node that offers a service. It may be this node.
type Instance struct {
	Peer     zyre.ID
	Name     string            // name of the peer
	Version  string            // "" if the instance does not report it
	Metadata map[string]string // nil if the instance does not report it
	Calls    int               // this node's calls in flight to the instance
}

type detailKey struct {
	peer    zyre.ID
	service string
}

// detailTimeout is how long Instances waits for the descriptions of the instances.
const detailTimeout = time.Second

// Instances returns the current instances of a service, sorted by node name. It omits instances that
// the roster's rules do not allow to serve any of its endpoints. It queries new instances for their
// version and metadata, which takes at most a second plus a few round trips. The caller owns the
// result.
func (m *Mesh) Instances(name string) []Instance {
	all, _ := m.permitted(m.instances(name), name+".$ping", nil)
	var wait sync.WaitGroup
	for i := range all {
		in := &all[i]
		key := detailKey{in.Peer, name}
		m.mu.Lock()
		known, ok := m.details[key]
		m.mu.Unlock()
		if ok {
			in.Version = known.Version
			in.Metadata = maps.Clone(known.Metadata)
			continue
		}
		wait.Go(func() {
			ctx, cancel := context.WithTimeout(m.ctx, detailTimeout+extraRoundTrips*m.roundTrip(in.Peer))
			defer cancel()
			var said identity
			answer, err := m.Call(ctx, name+".$ping", nil, To(in.Peer), NoWait())
			if err == nil && json.Unmarshal(answer, &said) == nil {
				in.Version = said.Version
				in.Metadata = said.Metadata
			}
			m.mu.Lock()
			if _, there := m.engine.Instances(name)[in.Peer]; there {
				m.details[key] = Instance{Version: in.Version, Metadata: maps.Clone(in.Metadata)}
			}
			m.mu.Unlock()
		})
	}
	wait.Wait()
	return all
}

func (m *Mesh) instances(name string) []Instance {
	m.mu.Lock()
	known := m.engine.Instances(name)
	m.mu.Unlock()
	all := make([]Instance, 0, len(known))
	for id, calls := range known {
		in := Instance{Peer: id, Calls: calls, Name: m.node.Name()}
		if id != m.node.ID() {
			p, _ := m.node.Peer(id)
			in.Name = p.Name
		}
		all = append(all, in)
	}
	order.Sort(all, func(a, b Instance) int { return cmp.Or(cmp.Compare(a.Name, b.Name), a.Peer.Compare(b.Peer)) })
	return all
}

// queueGroup is the default queue group of NATS micro.
const queueGroup = "q"

// The responses of $ping, $info and $stats use the format of NATS micro, so that its tools can read
// them.
type identity struct {
	Type     string            `json:"type"`
	Name     string            `json:"name"`
	ID       string            `json:"id"`
	Version  string            `json:"version"`
	Metadata map[string]string `json:"metadata"`
}

type endpointInfo struct {
	Name       string            `json:"name"`
	Subject    string            `json:"subject"`
	QueueGroup string            `json:"queue_group"`
	Metadata   map[string]string `json:"metadata"`
}

type endpointStats struct {
	Name       string        `json:"name"`
	Subject    string        `json:"subject"`
	QueueGroup string        `json:"queue_group"`
	Requests   int           `json:"num_requests"`
	Errors     int           `json:"num_errors"`
	LastError  string        `json:"last_error"`
	Processing time.Duration `json:"processing_time"`
	Average    time.Duration `json:"average_processing_time"`
}

// handlerStats holds the statistics of a handler. The Mesh's mu guards them.
type handlerStats struct {
	requests, errors int
	last             string
	processing       time.Duration
	longest          time.Duration // the longest recent call: it halves in about 700 shorter ones
}

func (f *handlerStats) add(took time.Duration, failed bool, text string) {
	f.requests++
	f.processing += took
	f.longest = max(took, f.longest-f.longest/1024)
	if failed {
		f.errors++
		f.last = text
	}
}

func (f *handlerStats) average() time.Duration {
	return f.processing / time.Duration(max(1, f.requests))
}

// offerSystem offers $ping, $info and $stats. The caller must hold mu.
func (m *Mesh) offerSystem(g *group) {
	for endpoint, answer := range map[string]func([]*Service) any{
		"$ping":  func(own []*Service) any { return m.identity("ping", own) },
		"$info":  m.info,
		"$stats": func(own []*Service) any { return m.stats(g, own) },
	} {
		s := &Service{mesh: m, name: g.name + "." + endpoint, handler: func(context.Context, *Request) ([]byte, error) {
			m.mu.Lock()
			own := slices.Clone(g.own)
			m.mu.Unlock()
			if len(own) == 0 {
				return nil, ErrBusy
			}
			return json.Marshal(answer(own))
		}}
		m.offer(g, s)
		g.system = append(g.system, s)
	}
}

func (m *Mesh) identity(kind string, own []*Service) identity {
	service, _, _ := engine.Split(own[0].name)
	md := own[0].metadata
	if md == nil {
		md = map[string]string{}
	}
	return identity{"io.nats.micro.v1." + kind + "_response", service, m.node.ID().String(), own[0].version, md}
}

func (m *Mesh) info(own []*Service) any {
	var all []endpointInfo
	for _, s := range own {
		_, endpoint, _ := engine.Split(s.name)
		all = append(all, endpointInfo{Name: cmp.Or(endpoint, s.name), Subject: s.name, QueueGroup: queueGroup, Metadata: s.metadata})
	}
	return struct {
		identity
		Description string         `json:"description"`
		Endpoints   []endpointInfo `json:"endpoints"`
	}{m.identity("info", own), "", all}
}

func (m *Mesh) stats(g *group, own []*Service) any {
	var all []endpointStats
	for _, s := range own {
		_, endpoint, _ := engine.Split(s.name)
		f := &s.handlerStats
		m.mu.Lock()
		all = append(all, endpointStats{
			Name:       cmp.Or(endpoint, s.name),
			Subject:    s.name,
			QueueGroup: queueGroup,
			Requests:   f.requests,
			Errors:     f.errors,
			LastError:  f.last,
			Processing: f.processing,
			Average:    f.average(),
		})
		m.mu.Unlock()
	}
	return struct {
		identity
		Started   time.Time       `json:"started"`
		Endpoints []endpointStats `json:"endpoints"`
	}{m.identity("stats", own), g.started.UTC(), all}
}
