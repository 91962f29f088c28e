package pipe

import (
	"context"
	"errors"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// The bounds of what one program holds.
const (
	maxMaps    = 64
	maxWatches = 64 // of one map
)

// openMaps are the maps of which the node is a member. It joins one with the first request.
type openMaps struct {
	mu      sync.Mutex
	byName  map[string]*openMap
	watches sync.WaitGroup
}

// An openMap is used by the tasks of one lane.
type openMap struct {
	*shared.Map
	watched map[string]bool // prefixes
}

// open returns a map. Only one goroutine calls it for a name at a time.
func (o *openMaps) open(ctx context.Context, mesh *service.Mesh, name string) (*openMap, error) {
	o.mu.Lock()
	m, isOpen := o.byName[name]
	isFull := len(o.byName) == maxMaps
	if !isOpen && !isFull {
		m = &openMap{watched: map[string]bool{}}
		o.byName[name] = m
	}
	o.mu.Unlock()
	if m == nil {
		return nil, errorf(codeFailed, "a program may use %d maps", maxMaps)
	}
	var err error
	if m.Map == nil {
		m.Map, err = shared.Open(ctx, mesh, name, shared.Options{})
	}
	return m, err
}

// Close leaves all maps, which ends their watches. No task may run.
func (o *openMaps) Close(ctx context.Context) error {
	var err error
	for _, m := range o.byName {
		if m.Map != nil {
			err = errors.Join(err, m.Close(ctx))
		}
	}
	return err
}

// onMap returns a task that works on a map.
func (s *session) onMap(name string, work func(context.Context, *openMap) (any, error)) (task, error) {
	if service.CheckName(naming.MapService+name+".sync") != nil {
		return task{}, errorf(codeParams, "map %.80q: want 1 to 64 letters, digits, - and _", name)
	}
	return task{lane: "map/" + name, run: func(ctx context.Context) (any, error) {
		m, err := s.maps.open(ctx, s.mesh, name)
		if err != nil {
			return nil, err
		}
		return work(ctx, m)
	}}, nil
}

type keyParams struct {
	Map string `json:"map" need:"true"`
	Key string `json:"key" need:"true"`
}

// onKey is like onMap, and checks the key.
func (s *session) onKey(p keyParams, work func(context.Context, *openMap) (any, error)) (task, error) {
	if err := engine.CheckKey(p.Key); err != nil {
		return task{}, errorf(codeParams, "%s", console.Message(err))
	}
	return s.onMap(p.Map, work)
}

// A value is the result of map.get.
type value struct {
	body
	By   string    `json:"by"`
	Time time.Time `json:"time"`
}

func (s *session) mapGet(p keyParams) (task, error) {
	return s.onKey(p, func(_ context.Context, m *openMap) (any, error) {
		e, ok := m.Get(p.Key)
		switch {
		case ok:
			return value{bodyOf(e.Value), e.By.String(), console.JSONTime(e.Time)}, nil
		case m.Members() == 0:
			return nil, errorf(codeNobody, "this node has no key %q, and no other node with the map is here", p.Key)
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
		s.hasSent.Store(true)
		return written{m.Members()}, m.Set(ctx, p.Key, content, options...)
	})
}

// written is the result of a write. Without other members, the write ends with this node.
type written struct {
	Members int `json:"members"`
}

func (s *session) mapDelete(p keyParams) (task, error) {
	return s.onKey(p, func(ctx context.Context, m *openMap) (any, error) {
		s.hasSent.Store(true)
		return written{m.Members()}, m.Delete(ctx, p.Key)
	})
}

type watchParams struct {
	Map    string `json:"map" need:"true"`
	Prefix string `json:"prefix"`
}

// mapWatch responds first, and then reports the entries. A second watch of a prefix changes nothing.
func (s *session) mapWatch(p watchParams) (task, error) {
	var begin func()
	t, err := s.onMap(p.Map, func(ctx context.Context, m *openMap) (any, error) {
		if m.watched[p.Prefix] {
			return done{}, nil
		}
		if len(m.watched) == maxWatches {
			return nil, errorf(codeFailed, "a program may watch %d prefixes of a map: watch a shorter one", maxWatches)
		}
		m.watched[p.Prefix] = true
		begin = func() { s.watch(ctx, m, p) }
		return done{}, nil
	})
	t.then = func() {
		if begin != nil {
			begin()
		}
	}
	return t, err
}

// watch returns when it has reported the entries, and reports their changes in the background. A
// program that reads slowly gets the newest value of each key.
func (s *session) watch(ctx context.Context, m *openMap, p watchParams) {
	ready := make(chan struct{})
	isReady := sync.OnceFunc(func() { close(ready) })
	s.maps.watches.Go(func() {
		defer isReady()
		for c, err := range m.Watch(ctx, p.Prefix) {
			if err != nil || s.out.notify(ctx, lineOf(nil, "change", changeOf(p.Map, c))) != nil {
				return
			}
			if c.Ready {
				isReady()
			}
		}
	})
	<-ready
}

// A change has the name of its map, and the fields of "zyre map watch --json".
type change struct {
	Type    string     `json:"type"`
	Map     string     `json:"map"`
	Key     string     `json:"key,omitempty"`
	Value   *string    `json:"value,omitempty"`
	Value64 []byte     `json:"value64,omitempty"`
	By      string     `json:"by,omitempty"`
	Time    *time.Time `json:"time,omitempty"`
}

func changeOf(name string, c shared.Change) change {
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
