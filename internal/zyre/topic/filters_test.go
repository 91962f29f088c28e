package topic

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// publisher is an engine whose members send it filters.
type publisher struct {
	Engine
	members int
}

func newPublisher() *publisher {
	p := new(publisher)
	p.becomePublisher()
	return p
}

// join adds a member that has not answered yet.
func (p *publisher) join(owner string, maxMessage int) zre.ID {
	p.members++
	id := zre.ID{byte(p.members >> 8), byte(p.members)}
	p.Joined(id, Member{Name: owner, Owner: fairshare.Owner(owner), MaxMessage: maxMessage})
	return id
}

func (p *publisher) line(from zre.ID, line string) {
	p.Receive(from, [][]byte{[]byte(Filters), []byte(line + "\n")}, nil)
}

// subscriber adds a member with count filters.
func (p *publisher) subscriber(owner string, count int, filter func(i int) string) zre.ID {
	id := p.join(owner, 1<<20)
	for i := range count {
		p.line(id, lineAdd+filter(i))
	}
	p.line(id, lineEnd)
	return id
}

// send accepts the whispers of one turn, and returns them.
func (p *publisher) send() []Whisper {
	whispers := p.Outgoing(nil)
	for i := range whispers {
		p.Sent(0, &whispers[i])
	}
	return whispers
}

// publish reports whether there was room for a message.
func (p *publisher) publish(payload []byte) bool {
	m := Message{Topic: "a", Payload: payload}
	m.Encode()
	route, _ := p.Route(m.Topic)
	return p.Publish(route, &m) == nil
}

// unfiltered returns the number of members that are sent every message.
func (p *publisher) unfiltered() int { return nodesOf(&p.Engine, "nobody/wants/this") }

func liveHeap() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func ordinaryFilter(i int) string {
	return fmt.Sprintf("site/+/floor-%d/device-%05d/sensors/#", i%9, i)
}

func longFilter(i int) string { return fmt.Sprintf("%0*d", MaxLength, i) }

func TestFiltersCostNoMoreThanIsCharged(t *testing.T) {
	const count = 3700 // just after the maps have grown
	for name, filter := range map[string]func(int) string{
		"ordinary": ordinaryFilter,
		"deep":     func(i int) string { return fmt.Sprint(i) + strings.Repeat("/a", MaxLevels-1) },
		"long":     func(i int) string { return fmt.Sprintf("%0769d", i) }, // just above a size class
		"forked":   func(i int) string { return strings.Join(strings.Split(fmt.Sprintf("%012b", i), ""), "/") },
	} {
		before := liveHeap()
		p := newPublisher()
		p.subscriber("ann", count, filter)
		used := liveHeap() - before
		t.Logf("%s: %d bytes for each filter, and %d are charged", name, used/count, p.filterBytes/count)
		if used > p.filterBytes || p.unfiltered() > 0 {
			t.Errorf("%s: %d bytes are used, and %d are charged", name, used, p.filterBytes)
		}
	}
}

func TestTheNodesOfAnOwnerShareABudget(t *testing.T) {
	p := newPublisher()
	first := p.subscriber("ann", MaxSubscriptions, ordinaryFilter)
	p.subscriber("bob", MaxSubscriptions, ordinaryFilter)
	if p.unfiltered() > 0 {
		t.Fatal("the documented number of ordinary filters does not fit")
	}
	for i := range MaxSubscriptions - 1 {
		p.line(first, lineRemove+ordinaryFilter(i)) // its map stays large, so nothing is refunded
	}
	second := p.subscriber("ann", MaxSubscriptions, ordinaryFilter)
	p.line(second, lineRemove+anyRest)
	if notes := p.TakeNotes(); p.unfiltered() != 1 || len(notes) != 1 || notes[0].Peer != second {
		t.Fatalf("%d members get everything, with the notes %v", p.unfiltered(), notes)
	}
	p.Exited(first)
	p.subscriber("ann", MaxSubscriptions, ordinaryFilter)
	if p.unfiltered() != 1 {
		t.Error("an exit has not freed the budget")
	}
}

// In a mesh with a passphrase, every node can have a key of its own.
func TestAllOwnersShareABudget(t *testing.T) {
	long.Only(t) // it fills the whole budget
	p := newPublisher()
	each := ownerBudget / filterCost(longFilter(0))
	for i := range totalBudget/ownerBudget + 1 {
		p.subscriber(fmt.Sprint("owner ", i), each, longFilter)
	}
	if p.unfiltered() != 1 || p.filterBytes > totalBudget {
		t.Fatalf("%d members get everything, and filters cost %d bytes", p.unfiltered(), p.filterBytes)
	}
	p.subscriber("owner 0", 10, ordinaryFilter)
	if p.unfiltered() != 1 {
		t.Error("others have used up the allowance of a node with few filters")
	}
}

func TestWildcardShapesAreLimited(t *testing.T) {
	shaped := func(prefix string) func(int) string {
		levels := strings.NewReplacer("0", "a/", "1", "+/")
		return func(i int) string { return prefix + levels.Replace(fmt.Sprintf("%08b", i)) + "end" }
	}
	deep := shaped(strings.Repeat("a/", shallowLevels) + "+/")
	p := newPublisher()
	p.subscriber("ann", 1<<shallowLevels, shaped(""))
	p.subscriber("ann", maxDeepShapes, deep)
	p.subscriber("ann", maxDeepShapes, deep)
	p.subscriber("bob", 1, func(int) string { return deep(maxDeepShapes) })
	if p.unfiltered() > 0 {
		t.Fatalf("shapes within the limit were refused: %v", p.TakeNotes())
	}
	p.subscriber("ann", 1, func(int) string { return deep(maxDeepShapes) })
	if p.unfiltered() != 1 {
		t.Error("a shape over the limit was accepted")
	}
}

func TestMessagesOfPeersDoNotSearchTheFiltersOfPeers(t *testing.T) {
	p := newPublisher()
	id := p.subscriber("ann", 1, func(int) string { return anyRest })
	p.Subscribe("a", 1)
	runs := 0
	body := strings.Repeat(string(appendRecord(nil, "a", nil)), maxRuns+1)
	p.Receive(id, [][]byte{[]byte(Pub), []byte(body)}, func(*Route, Run) { runs++ })
	if p.searchCounter > 0 {
		t.Error("the filters of peers were searched")
	}
	if notes := p.TakeNotes(); runs != maxRuns || len(notes) != 1 {
		t.Errorf("%d runs were delivered, with the notes %v", runs, notes)
	}
}

// The publisher is always ahead of the driver here, as in a burst.
func TestALowLimitDoesNotShrinkTheBatchesOfOthers(t *testing.T) {
	p := newPublisher()
	low, usual := p.join("ann", 32), p.join("bob", 1<<20)
	p.send()
	p.line(low, "+a\n.")
	p.line(usual, "+a\n.")
	for range 20 {
		for p.publish(make([]byte, 12)) {
		}
		lowOutbox := &p.peer(low).outbox
		for _, b := range lowOutbox.batches {
			if cap(b.body) > 64 {
				t.Fatalf("a batch of %d bytes occupies %d", len(b.body), cap(b.body))
			}
		}
		for _, w := range p.send() {
			if w.To == usual && len(w.Body) < batchSize/2 {
				t.Fatalf("a batch has only %d bytes", len(w.Body))
			}
		}
	}
}
