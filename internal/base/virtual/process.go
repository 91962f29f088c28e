package virtual

import (
	"context"
	crand "crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

// A Process is one run of a program on a simulated host.
type Process struct {
	Network
	Seed string        // differs between simulations, hosts and runs
	Dir  string        // the directory for the program's files
	Skew *atomic.Int64 // nanoseconds by which the host's wall clock is ahead
	// Wrapper, if not nil, is what Choose returns instead of the Process. It is for programs that have no Config.Network.
	Wrapper Network

	mu    sync.Mutex
	draws map[string]int // by purpose
}

type processKey struct{}

// byDir has each running *Process under its Dir.
var byDir sync.Map

// Enter returns a context in which Choose finds p. Owner finds p until leave is called.
func (p *Process) Enter(ctx context.Context) (_ context.Context, leave func()) {
	byDir.Store(p.Dir, p)
	return context.WithValue(ctx, processKey{}, p), func() { byDir.CompareAndDelete(p.Dir, p) }
}

// Owner returns the network of the simulated host that owns a file, or nil. It is for functions that get
// neither a node nor a context.
func Owner(path string) Network {
	if !Active() {
		return nil
	}
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if p, ok := byDir.Load(path); ok {
			return p.(*Process)
		}
	}
	return nil
}

// processOf returns the simulated process that n is, or is built on.
func processOf(n Network) (*Process, bool) {
	if wrapper, ok := n.(interface{ Underlying() Network }); ok {
		return processOf(wrapper.Underlying())
	}
	p, ok := n.(*Process)
	return p, ok
}

// Skew returns how far the wall clock of a network's host is ahead of time.Now.
func Skew(n Network) time.Duration {
	if p, ok := processOf(n); ok {
		return time.Duration(p.Skew.Load())
	}
	return 0
}

// AwaitResume blocks while a simulation has paused the process of a network. Timers cannot be paused, so
// those whose work a peer could notice call it first. The caller must not hold a lock.
func AwaitResume(n Network) {
	if p, ok := processOf(n); ok {
		if pausable, ok := p.Network.(interface{ AwaitResume() }); ok {
			pausable.AwaitResume()
		}
	}
}

// Now reads the wall clock of a network's host. Use it for times that are stored, sent or
// shown, and time.Now for durations and deadlines.
func Now(n Network) time.Time { return time.Now().Add(Skew(n)) }

// Random returns 16 random bytes, which must not be used as a secret. On a simulated host they are
// derived from the seed. Each purpose has its own sequence there, so the order in which goroutines
// call it rarely matters.
func Random(n Network, purpose string) (b [16]byte) {
	p, ok := processOf(n)
	if !ok {
		crand.Read(b[:]) // never fails
		return b
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.draws == nil {
		p.draws = map[string]int{}
	}
	p.draws[purpose]++
	sum := sha256.Sum256(fmt.Appendln(nil, p.Seed, purpose, p.draws[purpose]))
	return [16]byte(sum[:])
}

// Seed is like Random, but returns a number.
func Seed(n Network, purpose string) uint64 {
	b := Random(n, purpose)
	return binary.LittleEndian.Uint64(b[:])
}

// UUID is like Random, but returns a UUID of version 4 (RFC 9562).
func UUID(n Network) [16]byte {
	id := Random(n, "uuid")
	id[6] = id[6]&0x0F | 0x40
	id[8] = id[8]&0x3F | 0x80
	return id
}
