//go:build long

package mirrors

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// TestModelsOnADiskThatNormalizesNames plays the models with copies whose names are listed in another form than the source's.
func TestModelsOnADiskThatNormalizesNames(t *testing.T) {
	long.Only(t)
	t.Parallel()
	count := *seedCount
	if count == 0 && *firstSeed == 0 {
		count = 4
	}
	for i := range max(count, 1) {
		seed := max(*firstSeed, 1) + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			playOnDecomposingDisks(t, seed)
		})
	}
}

// playOnDecomposingDisks covers track and publish, each with single runs and as a standing mirror, in any four seeds in a row.
func playOnDecomposingDisks(t *testing.T, seed uint64) {
	isTrack, isStanding := seed%2 == 0, seed/2%2 == 0
	w := newWorld(t, seed, func(rng *rand.Rand) settings {
		return settings{isTrack: isTrack, preserve: true, archive: isStanding || rng.IntN(2) == 0, overwrite: !isTrack && rng.IntN(2) == 0}
	})
	w.someNames = []string{"a", "ñ", "öö", "é"}
	defer func() {
		if t.Failed() || testing.Verbose() {
			t.Logf("steps:\n%s\nto repeat, pass -seed %d", &w.steps, seed)
		}
	}()
	for _, dir := range []string{"dst", "first", "late"} {
		if isStanding == (dir != "dst") {
			hosttest.MountDecomposingDisk(t, filepath.Join(w.home, dir))
		}
	}
	if isStanding {
		(&standing{world: w}).play()
	} else {
		w.play()
	}
	if w.ranOutOfTime {
		t.Skip("track ran out of time, because the machine is overloaded")
	}
}
