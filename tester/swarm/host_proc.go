package swarm

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
)

const (
	endTimeout = 40 * time.Second // for a process to exit gracefully

	// sparePerNode is what a node needs besides its connections: UDP sockets, a listener,
	// and connections that are being opened. spareFiles is what the process itself needs.
	sparePerNode = 16
	spareFiles   = 64

	maxKillable = 12 // largest number of nodes with a process of their own
)

// nodeHost is a home in this process or another one, with its sink.
type nodeHost struct {
	actor.Home
	source  *ledger.Source
	process *actor.Process // nil for this process
	house   *actor.House   // nil for another process
	stop    context.CancelFunc
	ticker  sync.WaitGroup
}

// startHosts gives every slot a home. A fifth of the nodes get a process each, and the
// others share as few as their sockets permit.
func (s *swarm) startHosts() error {
	killableCount := 0
	if s.cfg.Process != nil {
		killableCount = min(max(1, s.cfg.Nodes/5), maxKillable)
	}
	sharedCount := s.cfg.Nodes - killableCount
	most := max(sharedCount, 1)
	if s.cfg.Files > 0 {
		each := 2*(s.cfg.Nodes-1) + sparePerNode // a node has one end of both connections of each pair
		most = (s.cfg.Files - spareFiles) / each
	}
	lacksProcesses := most < sharedCount && s.cfg.Process == nil
	if most < 1 || lacksProcesses {
		return fmt.Errorf("swarm: the limit of %d open files per process is too low for %d nodes: raise it with ulimit -n", s.cfg.Files, s.cfg.Nodes)
	}
	if sharedCount <= most {
		s.shared = []*nodeHost{s.localHost()}
	} else {
		for range (sharedCount + most - 1) / most {
			home, err := s.startProcess()
			if err != nil {
				return err
			}
			s.shared = append(s.shared, home)
		}
	}
	for i := range s.cfg.Nodes {
		sl := &slot{name: fmt.Sprintf("n%02d", i+1), killable: i < killableCount}
		if !sl.killable {
			sl.home = s.shared[i%len(s.shared)]
		}
		s.slots = append(s.slots, sl)
	}
	return nil
}

// localHost returns a home in this process.
func (s *swarm) localHost() *nodeHost {
	d := &nodeHost{source: s.ledger.Source()}
	rec := actor.NewRecorder(d.source)
	d.house = actor.NewHouse(rec)
	d.Home = d.house
	ctx, stop := context.WithCancel(context.Background())
	d.stop = stop
	d.ticker.Go(func() { rec.KeepTicking(ctx) })
	return d
}

// startProcess starts a process.
func (s *swarm) startProcess() (*nodeHost, error) {
	d := &nodeHost{source: s.ledger.Source()}
	p, err := s.cfg.Process(d.source)
	if err != nil {
		d.source.End()
		return nil, fmt.Errorf("starting a process for nodes: %w", err)
	}
	d.process = p
	d.Home = p
	return d, nil
}

// kill kills the process.
func (d *nodeHost) kill() error {
	d.source.Killing()
	return d.process.Kill()
}

// end lets all nodes exit gracefully.
func (d *nodeHost) end() error {
	if d.process != nil {
		return d.process.End(endTimeout)
	}
	err := d.house.Close()
	d.stop()
	d.ticker.Wait()
	d.source.End()
	return err
}

// processes returns the number of processes, including this one.
func (s *swarm) processes() int {
	n := 1
	for _, d := range s.nodeHosts() {
		if d.process != nil {
			n++
		}
	}
	return n
}

func (s *swarm) nodeHosts() []*nodeHost {
	all := append([]*nodeHost(nil), s.shared...)
	for _, sl := range s.slots {
		if sl.killable && sl.home != nil {
			all = append(all, sl.home)
		}
	}
	return all
}
