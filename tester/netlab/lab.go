package netlab

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// closeTimeout limits the time to remove the namespaces.
const closeTimeout = 20 * time.Second

// labs counts the labs of this process, for their names.
var labs atomic.Int64

// Lab is a set of hosts and bridges. Its methods, and those of its hosts, may
// be called from any goroutine.
type Lab struct {
	owner           owner
	n               int64 // number of this lab in the process
	bridgeNamespace string

	mu         sync.Mutex
	namespaces []string // guarded by mu; namespaces to remove
	hosts      int      // guarded by mu
	bridges    int      // guarded by mu
	relays     []*relay // guarded by mu
	faults     faults   // guarded by mu
}

// New returns a lab without hosts. It first removes any namespaces that killed runs have left
// behind. The caller must call Close. The error matches ErrUnable if this system does not meet the
// requirements.
func New(ctx context.Context) (*Lab, error) {
	if err := Able(); err != nil {
		return nil, err
	}
	if err := Sweep(ctx); err != nil {
		return nil, err
	}
	self, err := thisProcess()
	if err != nil {
		return nil, err
	}
	l := &Lab{owner: self, n: labs.Add(1)}
	l.bridgeNamespace, err = l.newNamespace(ctx, "hub")
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// newNamespace creates a namespace whose name ends in part.
func (l *Lab) newNamespace(ctx context.Context, part string) (string, error) {
	name := l.owner.namespaceName(l.n, part)
	l.mu.Lock()
	l.namespaces = append(l.namespaces, name)
	l.mu.Unlock()
	if err := ip(ctx, "", "netns add "+name); err != nil {
		return "", err
	}
	return name, ip(ctx, name, "link set lo up")
}

// Close kills all processes on the hosts, and removes the hosts. It works even after the context
// passed to New is canceled.
func (l *Lab) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	l.mu.Lock()
	spaces := l.namespaces
	l.namespaces = nil
	relays := l.relays
	l.relays = nil
	l.mu.Unlock()
	for _, r := range relays {
		r.close()
	}
	var errs []error
	for _, name := range spaces {
		errs = append(errs, removeNamespace(ctx, name))
	}
	return errors.Join(errs...)
}

// Bridge is a network to which hosts are connected.
type Bridge struct {
	lab   *Lab
	name  string
	relay *relay // nil unless Lab.Radio made the network
}

// Bridge adds a network.
func (l *Lab) Bridge(ctx context.Context) (*Bridge, error) {
	l.mu.Lock()
	l.bridges++
	b := &Bridge{lab: l, name: "br" + strconv.Itoa(l.bridges)}
	l.mu.Unlock()
	// Without the spanning tree protocol, a port forwards at once.
	return b, ip(ctx, l.bridgeNamespace, fmt.Sprintf("link add %s type bridge stp_state 0 forward_delay 0", b.name), "link set "+b.name+" up")
}

// Host adds a host without interfaces.
func (l *Lab) Host(ctx context.Context) (*Host, error) {
	l.mu.Lock()
	l.hosts++
	n := l.hosts
	l.mu.Unlock()
	ns, err := l.newNamespace(ctx, "h"+strconv.Itoa(n))
	if err != nil {
		return nil, err
	}
	return &Host{lab: l, n: n, ns: ns, ports: map[string]string{}, radios: map[string]*relay{}}, nil
}
