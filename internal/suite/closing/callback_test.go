//go:build long

package closing

import (
	"context"
	"errors"
	"iter"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/chat"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// neverWaits lists the methods that a callback may call, although they return an error.
var neverWaits = []string{"HandleMap"}

// Every method that can fail is called, so a new one is covered automatically.
func TestLayersRefuseCallsFromCallbacks(t *testing.T) {
	t.Parallel()
	layers := slices.DeleteFunc(slices.Clone(subjects), func(s subject) bool { return !s.isLayer })
	for _, s := range append(layers, otherWaiters...) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			tr := &trial{T: t, subject: &s, instance: s.open(t, func() {})}
			for m, f := range reflect.ValueOf(tr.value).Methods() {
				if !returnsError(f.Type()) || slices.Contains(neverWaits, m.Name) {
					continue
				}
				err := errors.New("the callback was aborted")
				inCallback(t, tr.node, func() { _, err = tr.call(within(t, 5*time.Second), m.Name) })
				if !errors.Is(err, zyre.ErrInCallback) {
					t.Errorf("%s returned %v", m.Name, err)
				}
			}
			if s.isLayer && !tr.isRegistered() {
				t.Error("a refused call has closed the layer")
			}
			check.NoError(t, tr.node.Shutdown(context.Background()))
		})
	}
}

// returnsError reports whether a function returns an error, or an iterator that yields one.
func returnsError(f reflect.Type) bool {
	return slices.ContainsFunc(slices.Collect(f.Outs()), func(out reflect.Type) bool {
		isIterator := out.Kind() == reflect.Func && out.CanSeq2()
		return out == errorType || isIterator && out.In(0).In(1) == errorType
	})
}

// inCallback runs f in an Observer of node.
func inCallback(t *testing.T, node *zyre.Node, f func()) {
	stop := node.Observe(zyre.Observer{Group: func(_ zyre.EventKind, group string) {
		if group == "callback" {
			f()
		}
	}})
	check.NoError(t, node.Join("callback"))
	stop()
	check.NoError(t, node.Leave("callback"))
}

// otherWaiters are the types with blocking methods that Node.Shutdown does not know under a name of their own.
var otherWaiters = []subject{
	{name: "functions", open: func(t *testing.T, _ func()) instance {
		own, _ := pair(t)
		f := functions{own, filepath.Join(t.TempDir(), "file"), check.Must(own.Node().Subscribe("a"))}
		return instance{value: f, node: own.Node()}
	}},
	{name: "service.Service", open: func(t *testing.T, _ func()) instance {
		own, _ := pair(t)
		return instance{value: check.Must(own.Serve("echo", echo)), node: own.Node()}
	}},
	{name: "service.Request", open: func(t *testing.T, _ func()) instance {
		own, other := pair(t)
		requests := make(chan *service.Request, 1)
		check.Must(own.Serve("keep", func(_ context.Context, r *service.Request) ([]byte, error) {
			requests <- r
			return nil, nil
		}))
		check.Must(other.Call(t.Context(), "keep", nil))
		return instance{value: <-requests, node: own.Node()}
	}},
	{name: "lease.Term", open: func(t *testing.T, _ func()) instance {
		l, _, nodes := vote(t)
		return instance{value: check.Must(l.Hold(t.Context())), node: nodes[0]}
	}},
	{name: "chat.Chat", open: func(t *testing.T, _ func()) instance {
		c := startChat(t)
		return instance{value: c, node: c.Node()}
	}},
	{name: "chat.Conversation", open: func(t *testing.T, _ func()) instance {
		c := startChat(t)
		return instance{value: check.Must(c.Join("room")), node: c.Node()}
	}},
}

func startChat(t *testing.T) *chat.Chat {
	return check.Must(chat.Start(t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, chat.Options{}))
}

// functions has a method for each function that opens a layer, and for each way to receive from the node.
type functions struct {
	m    *service.Mesh
	file string
	sub  *zyre.Subscription
}

func (f functions) ServiceOf() (any, error) { return service.Of(f.m.Node()) }

func (f functions) SharedOpen(ctx context.Context) (any, error) {
	return shared.Open(ctx, f.m, "m", shared.Options{})
}

func (f functions) LettersOpen() (any, error) { return letters.Open(f.m, f.file, letters.Options{}) }

func (f functions) LeaseOpen() (any, error) {
	return lease.Open(f.m, "job", lease.Options{Voters: []zyre.ID{{1}}})
}

func (f functions) LeaseVote() (any, error) { return lease.Vote(f.m, "job", f.file) }

func (f functions) BridgeConnect(ctx context.Context) (any, error) {
	return bridge.Connect(ctx, f.m.Node(), bridge.Config{})
}

func (f functions) ContentAttach() (any, error) { return content.Attach(f.m.Node(), content.Options{}) }

func (f functions) RosterSync(ctx context.Context) (any, error) { return roster.Sync(ctx, f.m.Node()) }

func (f functions) Events(ctx context.Context) iter.Seq2[zyre.Event, error] {
	return f.m.Node().Events(ctx)
}

func (f functions) Borrow(ctx context.Context) iter.Seq2[*zyre.Event, error] {
	return f.m.Node().Borrow(ctx)
}

func (f functions) Messages(ctx context.Context) iter.Seq2[zyre.Publication, error] {
	return f.sub.Messages(ctx)
}

func TestAReporterIsNotClosedFromACallback(t *testing.T) {
	t.Parallel()
	lines, log := newLog()
	node := zyretest.Start(t, zyre.Config{Logger: log})
	r := zrelog.Attach(node, zrelog.Options{})
	defer r.Close()
	inCallback(t, node, r.Close)
	lines.await(t, "the call was refused")
	check.Equal(t, "it is on", r.On(), true)
}

func TestACallbackMayCallTheLayersOfAnotherNode(t *testing.T) {
	t.Parallel()
	own, other := pair(t)
	check.Must(other.Serve("echo", echo))
	err := errors.New("the callback was aborted")
	inCallback(t, zyretest.Start(t, zyre.Config{}), func() { _, err = own.Call(t.Context(), "echo", nil) })
	check.NoError(t, err)
}

func TestARefusedWriteDoesNotChangeTheMap(t *testing.T) {
	t.Parallel()
	in := openMap(t, func() {})
	sm := in.value.(*shared.Map)
	check.NoError(t, sm.Set(t.Context(), "kept", nil))
	inCallback(t, in.node, func() {
		_ = sm.Set(t.Context(), "new", nil) // TestLayersRefuseCallsFromCallbacks checks the errors.
		_ = sm.Delete(t.Context(), "kept")
	})
	_, hasNew := sm.Get("new")
	_, hasKept := sm.Get("kept")
	check.Equal(t, "the keys new and kept", [2]bool{hasNew, hasKept}, [2]bool{false, true})
	check.NoError(t, in.node.Shutdown(context.Background()))
}
