package rollout

import (
	"bytes"
	"compress/gzip"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAPublisherKeepsItsOriginalsWithinTheLimits(t *testing.T) {
	for _, name := range []string{"short", strings.Repeat("<", 4096)} { // JSON needs six bytes for each of those.
		all := slices.Repeat([]mirror.Original{{Name: name, Modes: "644"}}, maxOriginals+1)
		packed, n := packOriginals(all)
		got, ok := unpackOriginals(packed)
		check.Equal(t, "a part has arrived", ok && n > 1 && n < len(all), true)
		check.Equal(t, "it is unchanged", slices.Equal(got, all[:n]), true)
	}
}

func TestAReceiverRejectsOriginalsOverTheLimits(t *testing.T) {
	for _, text := range []string{strings.Repeat("{}\n", maxOriginals+1), "{}" + strings.Repeat(" ", maxOriginalsSize-1), "{\n"} {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		check.Must(w.Write([]byte(text)))
		check.NoError(t, w.Close())
		_, ok := unpackOriginals(packed.Bytes())
		check.Equal(t, "accepted", ok, false)
	}
	_, ok := unpackOriginals([]byte("not compressed"))
	check.Equal(t, "accepted", ok, false)
}
