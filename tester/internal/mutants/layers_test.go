//go:build long

package mutants

import (
	"go/parser"
	"go/token"
	"slices"
	"testing"
)

// layers are mutants of sessions and the protocols above ZRE, with the tests that find them: simulations
// of the real drivers, worlds of the simulator, or models in the engine's own package.
var layers = slices.Concat(serviceMutants, fileMutants, mapMutants, letterMutants, leaseMutants, bridgeMutants, rosterMutants, chatMutants,
	rolloutMutants, fadeMutants)

func TestLayerEditsApply(t *testing.T) {
	for i := range layers {
		m := layers[i].mutant()
		if path, src, err := m.source(); err != nil {
			t.Error(err)
		} else if _, err := parser.ParseFile(token.NewFileSet(), path, src, parser.SkipObjectResolution); err != nil {
			t.Errorf("%s: %v", m.name, err)
		}
	}
}

// TestLayers checks that each mutant fails its test.
func TestLayers(t *testing.T) {
	needRequest(t)
	for i := range layers {
		s := &layers[i]
		if *all || named(s.name) || *only == "" && i%len(layers) == len(layers)/2 {
			t.Run(s.name, s.play)
		}
	}
}
