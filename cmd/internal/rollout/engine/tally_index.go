package engine

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// Device is a receiver that the user expects.
type Device struct {
	Name      string
	Selectors []Selector // a peer that matches one of them is a node of the device
}

// A Selector matches the peers with a key, an ID or a Peer.Claim. Exactly one field is set.
type Selector struct {
	Key   curve.Key
	ID    zre.ID
	Claim string
}

func (p *Peer) selectors() []Selector {
	all := []Selector{{Key: p.Key}, {ID: p.ID}, {Claim: p.Claim}}
	return slices.DeleteFunc(all, func(s Selector) bool { return s == Selector{} })
}

// selectorsOf returns the set of selectors that match any of the peers.
func selectorsOf(peers []Peer) map[Selector]bool {
	matches := map[Selector]bool{}
	for i := range peers {
		for _, s := range peers[i].selectors() {
			matches[s] = true
		}
	}
	return matches
}

// DevicesWithout returns the names of the devices that have no node among peers.
func DevicesWithout(devices []Device, peers []Peer) (names []string) {
	isHere := selectorsOf(peers)
	for _, d := range devices {
		if !slices.ContainsFunc(d.Selectors, func(s Selector) bool { return isHere[s] }) {
			names = append(names, d.Name)
		}
	}
	return names
}

// keyPrefix starts the ID under which the progress of a device with a key is stored.
const keyPrefix = "key "

// id returns the ID of the device's Turn. It is derived from the key, if there is just one, so that a
// replacement with the same name starts afresh.
func (d Device) id() string {
	if len(d.Selectors) == 1 && !d.Selectors[0].Key.IsZero() {
		return keyPrefix + d.Selectors[0].Key.String()
	}
	return d.Name
}

// expected is a Device with its id, which is expensive to derive.
type expected struct {
	Device
	id string
}

// deviceIndex contains the expected devices.
type deviceIndex struct {
	all        []*expected // in the order of the list
	byName     map[string]*expected
	byID       map[string]*expected
	bySelector map[Selector]*expected // the first that has it
}

func indexDevices(devices []Device) deviceIndex {
	x := deviceIndex{byName: map[string]*expected{}, byID: map[string]*expected{}, bySelector: map[Selector]*expected{}}
	for _, device := range devices {
		d := &expected{device, device.id()}
		x.all = append(x.all, d)
		x.byName[d.Name] = d
		x.byID[d.id] = d
		for _, s := range d.Selectors {
			x.bySelector[s] = cmp.Or(x.bySelector[s], d)
		}
	}
	return x
}

// of returns a device of which p is a node, or nil.
func (x *deviceIndex) of(p *Peer) *expected {
	for _, s := range p.selectors() {
		if d := x.bySelector[s]; d != nil {
			return d
		}
	}
	return nil
}

// receiverIndex finds receivers without a scan. Its lists are in the order of discovery.
type receiverIndex struct {
	bySelector map[Selector][]*receiver
	copies     map[string]int // how many have receiver.hasCopy set, by receiver.lasting
	isStale    bool           // a receiver has been renamed
}

func indexReceivers(receivers []*receiver) receiverIndex {
	x := receiverIndex{bySelector: map[Selector][]*receiver{}, copies: map[string]int{}}
	for _, r := range receivers {
		x.add(r)
	}
	return x
}

func (x *receiverIndex) add(r *receiver) {
	for _, s := range r.peer.selectors() {
		x.bySelector[s] = append(x.bySelector[s], r)
	}
	if r.hasCopy {
		x.copies[r.lasting]++
	}
}

func (x *receiverIndex) setCopy(r *receiver, hasCopy bool) {
	switch {
	case hasCopy && !r.hasCopy:
		x.copies[r.lasting]++
	case !hasCopy && r.hasCopy:
		x.copies[r.lasting]--
	}
	r.hasCopy = hasCopy
}

// withID returns the receivers that claim an ID. The caller must not modify the list.
func (x *receiverIndex) withID(id zre.ID) []*receiver { return x.bySelector[Selector{ID: id}] }

// of returns the receivers of a device. The caller must not modify the list.
func (x *receiverIndex) of(d *expected) (all []*receiver) {
	if len(d.Selectors) == 1 {
		return x.bySelector[d.Selectors[0]]
	}
	for _, s := range d.Selectors {
		all = append(all, x.bySelector[s]...)
	}
	slices.SortStableFunc(all, func(a, b *receiver) int { return a.discovered.Compare(b.discovered) })
	return all
}
