//go:build long

package closing

import (
	"context"
	"flag"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) {
	// Hundreds of cases wait for seconds, and use almost no CPU. The command line overrides this default.
	check.Must(0, flag.Set("test.parallel", long.Pick("64", "8")))
	hosttest.Main(m)
}

// A subject is a public type with a Close method.
type subject struct {
	name string // as package.Type
	// open returns a new value. If the type has handlers or callbacks, they call hook.
	open func(t *testing.T, hook func()) instance
	// only names the methods to call, if the others have preconditions.
	only []string
	// outlast names the methods that may succeed after Close.
	outlast []string
	isLayer bool // its instances have a node
}

// An instance is an open value of a subject.
type instance struct {
	value any
	// args returns, by method, the leading arguments after the context. Any others are zero.
	args map[string]func() []any
	// provoke makes the value call a handler; it is nil if the value has no handlers, or if they
	// must not use the value.
	provoke func()
	// node is set for a layer, which the node's Shutdown closes under the name layer.
	node  *zyre.Node
	layer string
}

// A trial is an instance in one scenario.
type trial struct {
	*testing.T
	*subject
	instance
	hook atomic.Pointer[func()]
}

var scenarios = map[string]func(*trial){
	"before": func(tr *trial) {
		for _, method := range tr.methods() {
			tr.call(within(tr.T, 0), method)
			tr.call(within(tr.T, brief), method)
		}
		tr.close(context.Background())
	},
	"during": func(tr *trial) {
		var closed atomic.Bool
		var users, closers sync.WaitGroup
		for _, method := range slices.Repeat(tr.methods(), 2) {
			users.Go(func() {
				for range maxRounds {
					last := closed.Load()
					tr.call(context.Background(), method)
					if last {
						return
					}
					runtime.Gosched()
				}
			})
		}
		<-time.After(brief)
		for range 3 {
			closers.Go(func() { tr.close(within(tr.T, scenarioTimeout/4)) })
		}
		closers.Wait()
		closed.Store(true)
		users.Wait()
	},
	"after": func(tr *trial) {
		tr.close(context.Background())
		if tr.node != nil && tr.isRegistered() {
			tr.Error("it is still registered for Shutdown after Close")
		}
		tr.checkClosed()
	},
	"ended context": func(tr *trial) {
		tr.close(within(tr.T, 0))
		tr.checkClosed()
	},
	"by Shutdown": func(tr *trial) {
		tr.shutDown(within(tr.T, scenarioTimeout/4))
	},
	"by Shutdown from a handler": func(tr *trial) {
		if tr.provoke != nil {
			done := make(chan error)
			tr.hook.Store(new(func() { done <- tr.node.Shutdown(context.Background()) }))
			var provoking sync.WaitGroup
			provoking.Go(tr.provoke)
			if err := <-done; err != nil {
				tr.Error(err)
			}
			provoking.Wait()
		}
		tr.shutDown(context.Background())
	},
	"after its node": func(tr *trial) {
		tr.node.Close(context.Background())
		tr.checkErrClosed()
		tr.shutDown(context.Background())
	},
	"from a handler": func(tr *trial) {
		if tr.provoke == nil {
			tr.close(context.Background())
			tr.Skip("no handler may use it")
		}
		done := make(chan struct{})
		tr.hook.Store(new(func() {
			defer close(done)
			for _, method := range tr.methods() {
				tr.call(within(tr.T, brief), method)
			}
			tr.close(context.Background())
		}))
		tr.provoke()
		<-done
		tr.close(context.Background())
		tr.checkClosed()
	},
}

var needsLayer = map[string]bool{"by Shutdown": true, "by Shutdown from a handler": true, "after its node": true}

const (
	brief           = 20 * time.Millisecond
	scenarioTimeout = 2 * time.Minute // for one scenario, on a busy machine
	maxRounds       = 200
)

func TestCloseIsSafe(t *testing.T) {
	t.Parallel()
	for _, s := range subjects {
		for name, play := range scenarios {
			t.Run(s.name+"/"+name, func(t *testing.T) {
				if s.name == "lease.Term" {
					long.Only(t) // new voters wait before they vote
				}
				if needsLayer[name] && !s.isLayer {
					t.Skip("it is not a layer of a node")
				}
				t.Parallel()
				// A deadlock can't be ended, and only the stacks explain it.
				defer time.AfterFunc(scenarioTimeout, func() { panic(t.Name() + " hangs\n" + stacks()) }).Stop()
				tr := &trial{T: t, subject: &s}
				tr.instance = s.open(t, func() {
					if hook := tr.hook.Swap(nil); hook != nil {
						(*hook)()
					}
				})
				if s.isLayer && !tr.isRegistered() {
					t.Errorf("it is not registered for Shutdown as %s", tr.layer)
				}
				play(tr)
			})
		}
	}
}

func stacks() string {
	buf := make([]byte, 4<<20)
	return string(buf[:runtime.Stack(buf, true)])
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	t.Cleanup(cancel)
	return ctx
}

// methods returns the names of all methods but Close and Shutdown.
func (tr *trial) methods() (names []string) {
	if tr.only != nil {
		return tr.only
	}
	for m := range reflect.TypeOf(tr.value).Methods() {
		if m.Name != "Close" && m.Name != "Shutdown" {
			names = append(names, m.Name)
		}
	}
	return names
}

func (tr *trial) close(ctx context.Context) { tr.call(ctx, "Close") }

// checkClosed checks that no method waits or claims success, and that Close can be repeated.
func (tr *trial) checkClosed() {
	for _, method := range tr.methods() {
		canFail, err := tr.call(context.Background(), method)
		if canFail && err == nil && !slices.Contains(tr.outlast, method) {
			tr.Errorf("%s succeeds after Close", method)
		}
	}
	tr.close(context.Background())
	tr.close(within(tr.T, 0))
}

var (
	contextType = reflect.TypeFor[context.Context]()
	errorType   = reflect.TypeFor[error]()
)

// call calls a method, and runs an iterator that it returns to the end. It returns the last error.
func (tr *trial) call(ctx context.Context, method string) (canFail bool, err error) {
	f := reflect.ValueOf(tr.value).MethodByName(method)
	note := func(v reflect.Value) {
		if v.Type() == errorType {
			canFail = true
			err, _ = v.Interface().(error)
		}
	}
	for _, result := range f.Call(tr.arguments(ctx, method, f.Type())) {
		note(result)
		if result.Type().CanSeq2() && result.Kind() == reflect.Func {
			for _, second := range result.Seq2() {
				note(second)
			}
		}
	}
	return canFail, err
}

func (tr *trial) arguments(ctx context.Context, method string, f reflect.Type) (in []reflect.Value) {
	var given []any
	if args := tr.args[method]; args != nil {
		given = args()
	}
	if f.NumIn() > 0 && f.In(0) == contextType {
		in = append(in, reflect.ValueOf(ctx))
	}
	for _, arg := range given {
		in = append(in, reflect.ValueOf(arg))
	}
	required := f.NumIn()
	if f.IsVariadic() {
		required--
	}
	for len(in) < required {
		in = append(in, reflect.Zero(f.In(len(in))))
	}
	return in
}

// fixed returns the same arguments each time.
func fixed(args ...any) func() []any { return func() []any { return args } }
