package engine

import (
	"math"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// register is a value to which holders of the lease add 1: each reads the value and then writes
// the next one. Requests may arrive long after the term has ended.
type register struct {
	w       *world
	fenced  bool // reject epochs lower than the highest one seen
	highest uint64
	value   int
	added   []porcupine.Operation
}

func (r *register) accepts(epoch uint64) bool {
	if r.fenced && epoch < r.highest {
		return false
	}
	r.highest = max(r.highest, epoch)
	return true
}

// travel calls do when a message has arrived.
func (r *register) travel(do func()) {
	late := 100 * time.Millisecond
	if r.w.rng.IntN(10) == 0 {
		late = 8 * time.Second
	}
	r.w.After(time.Duration(r.w.rng.Int64N(int64(late))), do)
}

// add repeatedly adds 1 while the machine believes that it holds the lease.
func (r *register) add(c *simHost, epoch uint64) {
	if now, _ := c.candidate.Epoch(); !c.working || now != epoch {
		return
	}
	call := r.w.Now
	r.travel(func() {
		if !r.accepts(epoch) {
			return
		}
		next := r.value + 1
		c.soon(time.Duration(r.w.rng.IntN(50))*time.Millisecond, func() {
			r.travel(func() {
				if !r.accepts(epoch) {
					return
				}
				r.value = next
				// A write counts even if the world ends before its answer arrives.
				i := len(r.added)
				r.added = append(r.added, porcupine.Operation{ClientId: int(c.id[0]), Call: int64(call), Output: next, Return: math.MaxInt64})
				r.travel(func() {
					r.added[i].Return = int64(r.w.Now)
					c.soon(0, func() { r.add(c, epoch) })
				})
			})
		})
	})
}

// counter is the model of a number to which 1 is added atomically.
var counter = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, _, output any) (bool, any) { return output == state.(int)+1, output },
}

// TestFencedRegister makes holders add to a register. If the register rejects old epochs, the
// additions are linearizable, so none is lost. Otherwise some are lost.
func TestFencedRegister(t *testing.T) {
	for _, fenced := range []bool{true, false} {
		linearizable, added := true, 0
		for seed := range uint64(20) {
			w := newWorld(t, seed)
			r := &register{w: w, fenced: fenced}
			w.began = r.add
			w.After(0, w.fault)
			w.play(3 * time.Minute)
			ok := porcupine.CheckOperations(counter, r.added)
			linearizable, added = linearizable && ok, added+len(r.added)
		}
		if linearizable != fenced || added < 500 {
			t.Errorf("fenced %v: linearizable is %v after %d additions", fenced, linearizable, added)
		}
	}
}
