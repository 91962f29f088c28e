//go:build interop

package interop

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	hubAddress = "10.9.0.1"
	linkCut    = 30 * time.Second
	kills      = 4
)

// labSite is a network with its members on one host and two bridges on hosts of their own. The
// bridges are also connected to the network of the hub.
type labSite struct {
	t       *testing.T
	name    string
	stdin   io.Writer
	bridges [2]*labBridge

	mu      sync.Mutex
	heard   map[string]int // by member and text
	answers chan string
	peers   chan string
}

// labBridge is a host that runs "zyre bridge".
type labBridge struct {
	host   *netlab.Host
	site   string
	cmd    *exec.Cmd
	mu     sync.Mutex
	acting bool
	done   chan struct{}
}

func (b *labBridge) acts() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.acting
}

// start runs the bridge and tracks whether it is the active one.
func (b *labBridge) start(t *testing.T) {
	t.Helper()
	b.cmd = b.host.Command(context.Background(), zyreBinary(t), "bridge", "--json", "--interface", "eth0", "--site", b.site,
		"--group", "CHAT", "--export", "where", "--import", "where", "--nats", "nats://"+hubAddress+":4222")
	b.done = make(chan struct{})
	out := startLines(t, b.cmd)
	go func() {
		defer close(b.done)
		for out.Scan() {
			b.mu.Lock()
			b.acting = strings.Contains(out.Text(), `"ACTING"`)
			b.mu.Unlock()
		}
		b.mu.Lock()
		b.acting = false
		b.mu.Unlock()
		_ = b.cmd.Wait() // it was killed
	}()
}

func (b *labBridge) kill() {
	_ = b.cmd.Process.Kill() // the bridge runs until it is killed
	<-b.done
}

func startLines(t *testing.T, cmd *exec.Cmd) *bufio.Scanner {
	t.Helper()
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return bufio.NewScanner(out)
}

// plug adds a host and connects it to each network.
func plug(t *testing.T, lab *netlab.Lab, addrs map[string]string, nets map[string]*netlab.Bridge) *netlab.Host {
	t.Helper()
	h, err := lab.Host(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for iface, addr := range addrs {
		if err := h.Plug(t.Context(), iface, nets[iface], netip.MustParsePrefix(addr)); err != nil {
			t.Fatal(err)
		}
	}
	return h
}

func newLabSite(t *testing.T, lab *netlab.Lab, wan *netlab.Bridge, name string, number int) *labSite {
	t.Helper()
	lan, err := lab.Bridge(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	nets := map[string]*netlab.Bridge{"eth0": lan, "eth1": wan}
	s := &labSite{t: t, name: name, heard: map[string]int{}, answers: make(chan string, 1), peers: make(chan string, 1)}
	members := plug(t, lab, map[string]string{"eth0": "10.1.0.1/24"}, nets).Command(context.Background(), os.Args[0])
	members.Env = append(os.Environ(), membersOf+"="+name)
	if s.stdin, err = members.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	out := startLines(t, members)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for out.Scan() {
			s.take(out.Text())
		}
	}()
	for i := range s.bridges {
		host := plug(t, lab, map[string]string{"eth0": fmt.Sprintf("10.1.0.%d/24", i+2), "eth1": fmt.Sprintf("10.9.0.%d/24", 2*number+i+2)}, nets)
		s.bridges[i] = &labBridge{host: host, site: name}
		s.bridges[i].start(t)
	}
	t.Cleanup(func() {
		_ = members.Process.Kill() // the members run until they are killed
		<-done
		_ = members.Wait()
		s.bridges[0].kill()
		s.bridges[1].kill()
	})
	return s
}

// take handles a line of the members' output.
func (s *labSite) take(line string) {
	kind, rest, _ := strings.Cut(line, " ")
	switch kind {
	case "heard":
		s.mu.Lock()
		s.heard[rest]++
		s.mu.Unlock()
	case "answer":
		s.answers <- rest
	case "peers":
		s.peers <- rest
	}
}

func (s *labSite) do(format string, args ...any) {
	s.t.Helper()
	if _, err := fmt.Fprintf(s.stdin, format+"\n", args...); err != nil {
		s.t.Fatal(err)
	}
}

// complete waits until all nodes have connected and both bridges know each other.
func (s *labSite) complete() {
	s.t.Helper()
	zyretest.Wait(s.t, func() bool { s.do("peers"); return <-s.peers == fmt.Sprint(siteMembers+1, 2) }, "the nodes of %s have not met", s.name)
}

// acting waits until exactly one bridge is active, and returns it.
func (s *labSite) acting() *labBridge {
	s.t.Helper()
	var found *labBridge
	zyretest.Wait(s.t, func() bool {
		a, b := s.bridges[0].acts(), s.bridges[1].acts()
		if found = s.bridges[0]; b {
			found = s.bridges[1]
		}
		return a != b
	}, "no bridge of %s acts, or both do", s.name)
	return found
}

// where calls the service until the answer comes from the given site.
func (s *labSite) where(site string) {
	s.t.Helper()
	zyretest.Wait(s.t, func() bool {
		s.do("call")
		return <-s.answers == site+" <nil>"
	}, "calls of %s do not go to %s", s.name, site)
}

// TestTwoSites connects two sites of 30 nodes. Each shout must arrive once at every node while
// bridges are killed and a site loses its link. Calls are served within the site if possible.
func TestTwoSites(t *testing.T) {
	lab := newLab(t)
	wan, err := lab.Bridge(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	hub := plug(t, lab, map[string]string{"eth1": hubAddress + "/24"}, map[string]*netlab.Bridge{"eth1": wan}).
		Command(context.Background(), zyreBinary(t), "bridge", "--hub", hubAddress+":4222")
	startLines(t, hub)
	t.Cleanup(func() {
		_ = hub.Process.Kill() // the hub runs until it is killed
		_ = hub.Wait()
	})
	sites := []*labSite{newLabSite(t, lab, wan, "berlin", 0), newLabSite(t, lab, wan, "hamburg", 1)}
	for _, s := range sites {
		s.complete()
		s.do("serve")
	}
	talk := startTalk(sites)
	sites[0].where("berlin")
	sites[0].do("unserve")
	sites[0].where("hamburg")
	sites[0].do("serve")
	sites[0].where("berlin")
	for i := range kills {
		s := sites[i%2]
		b := s.acting()
		b.kill()
		s.acting()
		b.start(t)
		s.complete()
	}
	for _, b := range sites[0].bridges {
		if err := b.host.Cut(t.Context(), "eth1", netlab.Both); err != nil {
			t.Fatal(err)
		}
	}
	<-time.After(linkCut)
	sites[0].where("berlin")
	if err := lab.MendAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	sites[0].acting()
	said := talk()
	zyretest.Wait(t, func() bool { return missing(sites, said) == 0 }, "some shouts have not arrived everywhere")
	twice := doubled(sites)
	if len(twice) > kills { // a bridge may be killed after half of its members have received a shout
		t.Errorf("%d shouts were heard twice: %v", len(twice), twice)
	}
	t.Logf("%d shouts reached %d nodes, %d of them twice", said, 2*siteMembers-1, len(twice))
}

// startTalk makes random members of all sites shout, ten times a second in total. The returned
// function stops them and returns the number of shouts.
func startTalk(sites []*labSite) (stop func() int) {
	end, ended := make(chan struct{}), make(chan int)
	go func() {
		for n := 0; ; n++ {
			select {
			case <-end:
				ended <- n
				return
			case <-time.After(100 * time.Millisecond):
				sites[n%len(sites)].do("shout %d s%d", rand.IntN(siteMembers), n)
			}
		}
	}()
	return func() int { close(end); return <-ended }
}

// doubled returns the shouts that some member has received more than once.
func doubled(sites []*labSite) map[string]bool {
	found := map[string]bool{}
	for _, s := range sites {
		s.mu.Lock()
		for heard, n := range s.heard {
			if _, text, _ := strings.Cut(heard, " "); n > 1 {
				found[text] = true
			}
		}
		s.mu.Unlock()
	}
	return found
}

// missing counts the deliveries that are still missing. Every member but the sender receives a
// shout.
func missing(sites []*labSite, said int) int {
	n := said * (len(sites)*siteMembers - 1)
	for _, s := range sites {
		s.mu.Lock()
		n -= len(s.heard)
		s.mu.Unlock()
	}
	return n
}
