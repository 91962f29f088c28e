package zyre

import (
	"bytes"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/node"
)

// viewInterval is the minimum time between two views to one doctor.
const viewInterval = 500 * time.Millisecond

// A doctor is a peer that has asked which peers this node has. Guarded by Node.mu.
type doctor struct {
	id             ID
	sent           []byte // the last view since it entered
	sentDuplicates []byte // likewise for the list of duplicate IDs
}

// noticeDoctor starts to send views to a peer that has entered, if its headers ask for
// them. The caller must hold mu.
func (n *Node) noticeDoctor(enter *Event) {
	if enter.Headers[diagnosis.ViewHeader] != diagnosis.ViewFormat {
		return
	}
	for _, d := range n.mu.diag.doctors {
		if d.id == enter.Peer {
			d.sent = nil
			d.sentDuplicates = nil
			return
		}
	}
	if len(n.mu.diag.doctors) == diagnosis.MaxDoctors {
		return
	}
	d := &doctor{id: enter.Peer}
	n.mu.diag.doctors = append(n.mu.diag.doctors, d)
	n.life.work.Go(func() { n.informDoctor(d) })
}

// informDoctor sends views until the doctor exits or the node stops.
func (n *Node) informDoctor(d *doctor) {
	tick := time.NewTicker(viewInterval)
	defer tick.Stop()
	for n.sendView(d) {
		select {
		case <-tick.C:
		case <-n.life.stopping:
			return
		}
	}
}

// sendView sends the view if it has changed and no earlier message waits. If the doctor has
// exited, sendView forgets it and returns false.
func (n *Node) sendView(d *doctor) bool {
	n.mu.Lock()
	defer n.unlock()
	info, here := n.mu.engine.Peer(d.id)
	if !here || info.Headers[diagnosis.ViewHeader] != diagnosis.ViewFormat {
		n.mu.diag.doctors = slices.DeleteFunc(n.mu.diag.doctors, func(other *doctor) bool { return other == d })
		return false
	}
	hasSent := d.sent != nil || d.sentDuplicates != nil
	isBacklogged := info.QueuedMsgs > 0 && hasSent
	if !isBacklogged && info.Headers[diagnosis.DuplicatesHeader] == diagnosis.DuplicatesFormat {
		n.sendDuplicates(d)
	}
	listed := n.mu.counts.peers - n.mu.engine.Leaves(n.clock.now()).Connected
	if info.Leaf {
		listed++
	}
	if isBacklogged || listed > diagnosis.MaxViewPeers {
		return true
	}
	var peers []diagnosis.ViewPeer
	for _, p := range n.mu.engine.Peers() {
		if p.Leaf && p.ID != d.id {
			continue
		}
		peers = append(peers, diagnosis.ViewPeer{ID: p.ID, Ready: p.State == Ready, Name: p.Name, Endpoint: zone.Strip(p.Endpoint)})
	}
	view := diagnosis.EncodeView(peers)
	if !bytes.Equal(view, d.sent) && n.request(&node.WhisperTo{Peer: d.id, Content: [][]byte{view}}) == nil {
		d.sent = view
	}
	return true
}

// sendDuplicates sends the IDs that two nodes have recently used, if that list has changed. Leaves with
// one ID may not connect to the doctor itself. The caller must hold mu.
func (n *Node) sendDuplicates(d *doctor) {
	var duplicates []diagnosis.ViewPeer
	for _, t := range n.mu.diag.notes {
		isRecent := n.clock.now().Sub(t.last) <= diagnosis.DuplicateIDTimeout
		if isRecent && diagnosis.IsDuplicateID(t.note.Text) {
			duplicates = append(duplicates, diagnosis.ViewPeer{ID: t.note.Peer, Endpoint: t.note.Info})
		}
	}
	if len(duplicates) == 0 {
		return
	}
	list := diagnosis.EncodeView(duplicates)
	content := [][]byte{[]byte(diagnosis.DuplicatesFormat), list}
	if !bytes.Equal(list, d.sentDuplicates) && n.request(&node.WhisperTo{Peer: d.id, Content: content}) == nil {
		d.sentDuplicates = list
	}
}
