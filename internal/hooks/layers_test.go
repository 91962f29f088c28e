package hooks

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

func TestHooksAreStoredInTheirHolder(t *testing.T) {
	var node struct{ Slot[Node] }
	guard := new(access.Guard)
	layers := new(Layers)
	*Of(&node) = Node{Guard: guard, Layers: layers}
	if Guard(&node) != guard || LayersOf(&node) != layers {
		t.Errorf("the holder has %+v", *Of(&node))
	}
}

func TestLayersAreAStack(t *testing.T) {
	var s Layers
	first, second, third := &Layer{Name: "first"}, &Layer{Name: "second"}, &Layer{Name: "third"}
	s.Add(first)
	s.Add(second)
	s.Add(third)
	for i, step := range []struct{ remove, top *Layer }{{second, third}, {second, third}, {third, first}, {first, nil}} {
		s.Remove(step.remove)
		if got := s.Top(); got != step.top {
			t.Fatalf("step %d: the top is %v, want %v", i, got, step.top)
		}
	}
}

func TestInCallbackAsksEveryLayerWithoutTheLock(t *testing.T) {
	var s Layers
	closing := new(Layer)
	closing.InCallback = func() bool {
		s.Remove(closing)
		return false
	}
	s.Add(new(Layer))
	s.Add(&Layer{InCallback: func() bool { return false }})
	s.Add(closing)
	s.Add(&Layer{InCallback: func() bool { return true }})
	if !s.InCallback() {
		t.Error("the last layer was not asked")
	}
	s.Remove(s.Top())
	if s.InCallback() {
		t.Error("InCallback is true without a callback")
	}
}
