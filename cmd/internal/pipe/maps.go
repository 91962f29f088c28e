package pipe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/mapcmd"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

// The limits on the maps of one client.
const (
	maxMaps    = 64
	maxWatches = 64 // per map
)

var errWritesLost = errors.New("map writes are lost")

// openMaps holds the maps that the node has joined. The first request for a map joins it.
type openMaps struct {
	mu      sync.Mutex
	byName  map[string]*openMap
	watches sync.WaitGroup
}

// An openMap needs no lock, because all tasks for one map share a lane.
type openMap struct {
	*shared.Map                 // nil if opening failed; the next request retries
	watched     map[string]bool // prefixes
	file        string          // where it is saved; empty if it is only in memory
	lastWritten string          // the key of the client's latest write, if any
	isKept      bool            // map.keep has succeeded
}

// open returns a map, and joins it if needed. It must be called from that map's lane.
func (o *openMaps) open(ctx context.Context, mesh *service.Mesh, name string, opts shared.Options) (*openMap, error) {
	o.mu.Lock()
	m, isOpen := o.byName[name]
	isFull := len(o.byName) == maxMaps
	if !isOpen && !isFull {
		m = &openMap{watched: map[string]bool{}}
		o.byName[name] = m
	}
	o.mu.Unlock()
	if m == nil {
		return nil, errorf(codeFailed, "a program may use at most %d maps", maxMaps)
	}
	var err error
	if m.Map == nil {
		m.Map, err = shared.Open(ctx, mesh, name, opts)
		m.file = opts.File
	}
	return m, err
}

// Close leaves all maps, which ends their watches. It fails if that loses a write. All tasks must have finished.
func (o *openMaps) Close(ctx context.Context) error {
	var err error
	for name, m := range o.byName {
		if m.Map == nil {
			continue
		}
		err = errors.Join(err, m.Close(ctx))
		if m.file == "" && hooks.Of(m.Map).HasUnshared() {
			err = errors.Join(err, fmt.Errorf("%w: map %s has no other replica and no file: "+
				`run "zyre map keep", or send map.keep first`, errWritesLost, name))
		}
	}
	return err
}

// closeMaps closes the maps, which give up on a member only if its transfer stalls. Once ctx is canceled,
// they have lifecycle.CloseTimeout left.
func (s *session) closeMaps(ctx context.Context) error {
	closing, giveUp := context.WithCancel(context.Background())
	defer giveUp()
	stop := context.AfterFunc(ctx, func() {
		_ = clock.Sleep(closing, lifecycle.CloseTimeout) // It fails only if the maps have closed.
		giveUp()
	})
	defer stop()
	return s.maps.Close(closing)
}

// onMap returns a task that works on a map. opts apply if the map is not open yet.
func (s *session) onMap(name string, opts shared.Options, work func(context.Context, *openMap) (any, error)) (task, error) {
	if service.CheckName(naming.MapService+name+".sync") != nil {
		return task{}, errorf(codeParams, "map %.80q: expected 1 to 64 letters, digits, - and _", name)
	}
	return task{lane: "map/" + name, run: func(ctx context.Context) (any, error) {
		m, err := s.maps.open(ctx, s.mesh, name, opts)
		if err != nil {
			return nil, err
		}
		return work(ctx, m)
	}}, nil
}

type keyParams struct {
	Map string `json:"map" required:"true"`
	Key string `json:"key" required:"true"`
}

// onKey is like onMap, and checks the key.
func (s *session) onKey(p keyParams, work func(context.Context, *openMap) (any, error)) (task, error) {
	if err := engine.CheckKey(p.Key); err != nil {
		return task{}, invalidParams(err)
	}
	return s.onMap(p.Map, shared.Options{}, work)
}

// A value is the result of map.get.
type value struct {
	body
	By   string    `json:"by"`
	Time time.Time `json:"time"`
}

// awaitReplica lets a new leaf wait for the slow beacon of a replica that does not answer requests, if m has no
// other source of entries. It then opens m again, which waits for that replica's entries.
func (s *session) awaitReplica(ctx context.Context, name string, m *openMap) error {
	isUnused := m.file == "" && len(m.watched) == 0 && m.lastWritten == ""
	if !isUnused || m.Members() > 0 || !hooks.Of(s.node).Leaves().AwaitsBeacons {
		return nil
	}
	isHere := func() bool { return len(s.node.PeersByGroup(naming.MapGroup+name)) > 0 }
	w := lookup.Wait{Node: s.node, Time: waitrule.QuietTime, Scope: waitrule.One, Audience: lookup.InGroup(naming.MapGroup + name), IsHere: isHere}
	if err := w.Run(ctx); err != nil || !isHere() {
		return err
	}
	if err := m.Close(ctx); err != nil {
		return err
	}
	m.Map = nil
	_, err := s.maps.open(ctx, s.mesh, name, shared.Options{})
	return err
}

func (s *session) mapGet(p keyParams) (task, error) {
	return s.onKey(p, func(ctx context.Context, m *openMap) (any, error) {
		if err := s.awaitReplica(ctx, p.Map, m); err != nil {
			return nil, err
		}
		e, ok := m.Get(p.Key)
		switch {
		case ok:
			return value{newBody(e.Value), e.By.String(), console.JSONTime(e.Time)}, nil
		case m.Members() == 0: // With no replica to ask, "not found" could be wrong.
			return nil, errorf(codeNoReceiver, "this node has no key %q, and no other replica of the map is online", p.Key)
		}
		// Under rules, the other replicas may all lack the permission to pass on this key.
		reader := mapcmd.Client{Mesh: s.mesh, Name: p.Map, Prefix: p.Key, Exact: true}
		if err := reader.CheckSource(); err != nil {
			return nil, errorf(codeNoReceiver, "%s", err)
		}
		return nil, nil
	})
}

type setParams struct {
	keyParams
	body
	TTL   seconds `json:"ttl"`
	Bound bool    `json:"bound"`
}

func (s *session) mapSet(p setParams) (task, error) {
	content, err := p.bytes()
	if err != nil {
		return task{}, err
	}
	var options []shared.SetOption
	if p.TTL > 0 {
		options = append(options, shared.TTL(max(time.Duration(p.TTL), time.Millisecond)))
	}
	if p.Bound {
		options = append(options, shared.Bound())
	}
	return s.onKey(p.keyParams, func(ctx context.Context, m *openMap) (any, error) {
		s.noteWrite(m, p.Map, p.Key)
		return written{hooks.Of(m.Map).Holders(p.Key)}, m.Set(ctx, p.Key, content, options...)
	})
}

// noteWrite records that the client is about to write a key.
func (s *session) noteWrite(m *openMap, name, key string) {
	m.lastWritten = key
	s.addressReplicas(name, key)
}

// checkWrites returns an error if a replica may have missed a write, and none is left to take it. All
// tasks must have finished.
func (s *session) checkWrites() (err error) {
	for name, m := range s.maps.byName {
		if m.lastWritten == "" || m.file != "" {
			continue
		}
		s.addressReplicas(name, m.lastWritten) // They may have connected since.
		if s.Delivery.HasMissed() && hooks.Of(m.Map).Holders(m.lastWritten) == 0 {
			err = errors.Join(err, fmt.Errorf("%w: the last replica of map %s has exited", zyre.ErrUnconfirmed, name))
		}
	}
	return err
}

// addressReplicas makes the session's result depend on the members that may pass a key on, because
// the others can get it from them. Without such members, it depends on all.
func (s *session) addressReplicas(name, key string) {
	guard := hooks.Guard(s.node)
	members := s.node.PeersByGroup(naming.MapGroup + name)
	mayPassOn := func(p zyre.Peer) bool { return guard.Policy().OnMap(guard.Key(p.ID), name).Writes(key) }
	if holders := lookup.FilterPeers(members, mayPassOn); len(holders) > 0 {
		members = holders
	}
	for _, p := range members {
		s.Delivery.Add(p.ID, lifecycle.AtClose)
	}
}

// written is the result of a write. Members counts the other replicas that may pass the entry on.
// Without any, the write is lost when this node exits, unless it keeps the map in a file.
type written struct {
	Members int `json:"members"`
}

func (s *session) mapDelete(p keyParams) (task, error) {
	return s.onKey(p, func(ctx context.Context, m *openMap) (any, error) {
		s.noteWrite(m, p.Map, p.Key)
		return written{hooks.Of(m.Map).Holders(p.Key)}, m.Delete(ctx, p.Key)
	})
}

type keepParams struct {
	Map   string  `json:"map" required:"true"`
	File  string  `json:"file" required:"true"`
	Flush seconds `json:"flush"`
}

// mapKeep opens a map as a persistent replica.
func (s *session) mapKeep(p keepParams) (task, error) {
	opts := shared.Options{File: p.File, FlushInterval: time.Duration(p.Flush)}
	return s.onMap(p.Map, opts, func(_ context.Context, m *openMap) (any, error) {
		if m.file != p.File {
			return nil, errorf(codeFailed, "map %s is already open without this file: send map.keep before any other request for it", p.Map)
		}
		if !m.isKept {
			m.isKept = true
			s.workers.Go(func() {
				defer mapcmd.WarnUnlessKeeper(s.node, p.Map, s.stderr)()
				<-s.inputOpen.Done()
			})
		}
		return emptyResult{}, nil
	})
}

type watchParams struct {
	Map    string `json:"map" required:"true"`
	Prefix string `json:"prefix"`
}

// mapWatch responds first, and then sends the current entries. Watching a prefix again has no effect.
func (s *session) mapWatch(p watchParams) (task, error) {
	var begin func()
	t, err := s.onMap(p.Map, shared.Options{}, func(ctx context.Context, m *openMap) (any, error) {
		if m.watched[p.Prefix] {
			return emptyResult{}, nil
		}
		if len(m.watched) == maxWatches {
			return nil, errorf(codeFailed, "a program may watch at most %d prefixes of a map: watch a shorter prefix", maxWatches)
		}
		m.watched[p.Prefix] = true
		if !m.isKept {
			reader := mapcmd.Client{Mesh: s.mesh, Name: p.Map, Prefix: p.Prefix, Notes: s.stderr}
			reader.WarnWithoutKeeper()
		}
		begin = func() { s.watch(ctx, m, p) }
		return emptyResult{}, nil
	})
	t.afterResponse = func() {
		if begin != nil {
			begin()
		}
	}
	return t, err
}

// watch sends the current entries before it returns, so that later requests in the lane come after
// them. It then sends changes in the background. A slow client gets only the newest value of each key.
func (s *session) watch(ctx context.Context, m *openMap, p watchParams) {
	ready := make(chan struct{})
	isReady := sync.OnceFunc(func() { close(ready) })
	s.maps.watches.Go(func() {
		defer isReady()
		for c, err := range m.Watch(ctx, p.Prefix) {
			if err != nil || s.out.notify(ctx, encodeRequest(nil, "change", newChange(p.Map, c))) != nil {
				return
			}
			if c.Ready {
				isReady()
			}
		}
	})
	<-ready
}

// A change is the payload of a "change" notification: the map's name and the fields of "zyre map watch
// --json".
type change struct {
	Type    string     `json:"type"`
	Map     string     `json:"map"`
	Key     string     `json:"key,omitempty"`
	Value   *string    `json:"value,omitempty"`
	Value64 []byte     `json:"value64,omitempty"`
	By      string     `json:"by,omitempty"`
	Time    *time.Time `json:"time,omitempty"`
}

func newChange(name string, c shared.Change) change {
	switch {
	case c.Ready:
		return change{Type: "READY", Map: name}
	case c.New == nil:
		return change{Type: "DELETE", Map: name, Key: c.Key}
	}
	j := change{Type: "SET", Map: name, Key: c.Key, By: c.New.By.String(), Time: new(console.JSONTime(c.New.Time))}
	if utf8.Valid(c.New.Value) {
		j.Value = new(string(c.New.Value))
	} else {
		j.Value64 = c.New.Value
	}
	return j
}
