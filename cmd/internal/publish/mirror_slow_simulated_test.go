//go:build unix

package publish

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

// slowestLinks have 64 kbit/s, and up to 1 s of round-trip latency.
var slowestLinks = map[string]zyretest.Link{
	"narrow": {Rate: 8000}, "distant": {Rate: 8000, Delay: 500 * time.Millisecond}, "lossy": {Rate: 8000, Delay: 500 * time.Millisecond, Loss: 0.02},
}

func (s *publishScene) connect(a, b *sceneHost, link zyretest.Link) {
	s.lan.SetLink(a.Host, b.Host, link)
	s.lan.SetLink(b.Host, a.Host, link)
}

func TestASecondRunWaitsForARoundOnASlowLink(t *testing.T) {
	long.Only(t)
	for name, link := range slowestLinks {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				s.write("film", randomText(1, 1_500_000))
				nas, first := s.start("nas", "receive DIR --archive"), s.start("first", "publish SRC --mirror --expect nas --wait 1m")
				s.connect(first, nas, link)
				time.Sleep(30 * time.Second)
				second := s.start("second", "publish SRC --mirror")
				time.Sleep(30 * time.Second)
				s.lan.Cut(first.Host, nas.Host) // A short stall does not mean that it has died.
				time.Sleep(4 * time.Second)
				s.lan.Heal()
				s.connect(first, nas, link)
				second.wantExit(t, 0, "sent 0 times")
				first.wantExit(t, 0, "sent once")
			})
		})
	}
}

func TestAMirrorWorksOnASlowLink(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		for i := range 300 {
			s.write(fmt.Sprintf("d%d/f%d", i/100, i), randomText(byte(i), 300))
		}
		s.write("film", randomText(1, 1_000_000))
		nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --mirror --expect nas --wait 1m")
		s.connect(p, nas, slowestLinks["lossy"])
		p.wantExit(t, 0, "sent 301 times")
		s.write("film", randomText(1, 1_000_000)+randomText(2, 1_000_000)) // An update is fetched in pieces.
		p.runAgain(t, "sent once")
		p.wantText(t, "warning", false)
		check.Equal(t, "the copy is equal", hosttest.Tree(t, nas.path("")) == hosttest.Tree(t, s.source), true)
		checker := s.start("checker", "publish SRC --mirror --check --expect nas --wait 1m")
		s.connect(checker, nas, slowestLinks["lossy"])
		checker.wantExit(t, 0, "identical")
	})
}
