package node

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// groups holds the entered peers of each group, sorted by ID. It does not contain this node.
type groups map[string][]*peer

func (gs groups) add(name string, p *peer) {
	members := gs[name]
	if i, found := slices.BinarySearchFunc(members, p.id, comparePeer); !found {
		gs[name] = slices.Insert(members, i, p)
	}
}

func (gs groups) remove(name string, p *peer) {
	members := gs[name]
	i, found := slices.BinarySearchFunc(members, p.id, comparePeer)
	if !found {
		return
	}
	if members = slices.Delete(members, i, i+1); len(members) == 0 {
		delete(gs, name)
		return
	}
	gs[name] = members
}

// checkGroup checks the length of a group name, which is one byte in JOIN, LEAVE and SHOUT.
func checkGroup(name string) error {
	if len(name) == 0 || len(name) > 255 {
		return fmt.Errorf("%w, got %d", ErrInvalidGroup, len(name))
	}
	return nil
}

// validGroups returns the groups in h that have valid names, sorted and without duplicates.
func validGroups(h *zre.Hello) []string {
	names := slices.DeleteFunc(slices.Clone(h.Groups), func(name string) bool { return checkGroup(name) != nil })
	slices.Sort(names)
	return slices.Clone(slices.Compact(names))
}

// joinOwn adds a group of this node and counts the change. It reports false if the node was in
// it. Then nothing may be sent, or the count would differ from that of the peers.
func (e *Engine) joinOwn(name string) bool {
	i, found := slices.BinarySearch(e.ownGroups, name)
	if found {
		return false
	}
	e.ownGroups = slices.Insert(e.ownGroups, i, name)
	e.status++
	return true
}

// isOwnGroup reports whether this node is in a group.
func (e *Engine) isOwnGroup(name string) bool {
	_, found := slices.BinarySearch(e.ownGroups, name)
	return found
}

func (e *Engine) join(now mono.Time, name string, fx *Effects) error {
	if err := checkGroup(name); err != nil {
		return err
	}
	if !e.joinOwn(name) {
		return nil
	}
	if err := e.checkHello(); err != nil {
		e.leaveOwn(name)
		e.status -= 2 // as if this node had never joined
		return fmt.Errorf("%w: %w", ErrTooLarge, err)
	}
	e.scratch = zre.Msg{Kind: zre.KindJoin, Group: name, Status: e.status}
	e.broadcast(now, fx)
	e.joinedOwn(now, name)
	return nil
}

// checkHello returns an error if our HELLO exceeds what peers accept.
func (e *Engine) checkHello() error {
	return e.checkHelloWith(e.sessionHeaders(&longestSessionInfo)...)
}

// checkHelloWith is like checkHello for a HELLO with the configured headers and extra.
func (e *Engine) checkHelloWith(extra ...zre.Header) error {
	return zre.Validate(e.helloMsg(zre.Endpoint{Host: "255.255.255.255", Port: 65535}, extra), zre.Limits{})
}

func (e *Engine) leaveOwn(name string) bool {
	i, found := slices.BinarySearch(e.ownGroups, name)
	if !found {
		return false
	}
	e.ownGroups = slices.Delete(e.ownGroups, i, i+1)
	e.status++
	return true
}

func (e *Engine) leave(now mono.Time, name string, fx *Effects) error {
	if err := checkGroup(name); err != nil {
		return err
	}
	if e.leaveOwn(name) {
		e.releaseGroup(now, name, fx)
		e.scratch = zre.Msg{Kind: zre.KindLeave, Group: name, Status: e.status}
		e.broadcast(now, fx)
		e.leftOwn(name)
	}
	return nil
}

// broadcast sends the message in scratch to every node that has our HELLO, whether it has
// entered or not: it counts our changes of groups since then.
func (e *Engine) broadcast(now mono.Time, fx *Effects) {
	for _, p := range slices.Clone(e.peers.sorted) {
		if p.canSend() {
			e.sendControl(now, p, &e.scratch, fx)
		}
	}
	for _, s := range e.statics {
		if s.box != nil && s.box.up {
			s.box.seq++
			e.queue(now, s.box, &e.scratch, s.box.seq, fx)
		}
	}
}
