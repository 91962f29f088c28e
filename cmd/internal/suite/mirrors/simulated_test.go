//go:build long && unix

package mirrors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// auditTime is long enough for a mirror to examine its whole copy.
const auditTime = mirror.AuditInterval + 10*time.Second

func TestStandingMirrorsMatchModelInVirtualTime(t *testing.T) {
	// Package signal creates its channels on first use, which must happen outside a simulation.
	_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	stop()
	count := *seedCount
	if *firstSeed == 0 {
		count = cmp.Or(count, 12)
	}
	for i := range max(count, 1) {
		seed := max(*firstSeed, 1) + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			hosttest.NewHome(t)
			w := newWorld(t, seed, chooseStanding)
			t.Chdir(w.home)
			defer func() {
				if t.Failed() || testing.Verbose() {
					t.Logf("steps:\n%s\nto repeat, pass -seed %d", &w.steps, seed)
				}
			}()
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				w.t = t
				w.simulation = &simulation{lan: lan}
				(&standing{world: w}).play()
			})
		})
	}
}

// A simulation runs the commands of a world in this process, in virtual time. The methods of a nil one describe real time.
type simulation struct {
	lan   *zyretest.LAN
	hosts int
}

// start runs a command on a host of its own. A kill closes its connections, but lets it finish its writes.
func (s *simulation) start(p *process, args []string, stdout, stderr io.Writer) {
	if i := slices.Index(args, "--interface"); i >= 0 {
		args = append(args[:i], "--insecure")
	}
	s.hosts++
	host := s.lan.Host(fmt.Sprint("host", s.hosts), func(ctx context.Context, _ string) error {
		defer close(p.ended)
		p.exitCode = clitest.Run(ctx, args, strings.NewReader(""), stdout, stderr)
		return nil
	})
	p.stop = host.Kill
}

// patience returns how long a copy may take to follow its source. In virtual time, that is less than the pause
// between two full scans, which would hide a missed change.
func (s *simulation) patience() time.Duration {
	if s == nil {
		return *timeout
	}
	return 15 * time.Second
}

// awaitNewTimestamp waits for a tick of the kernel's clock, in real time. A virtual second is often shorter, so two
// versions of a file could get the same times.
func (s *simulation) awaitNewTimestamp() {
	if s == nil {
		return
	}
	for tick := unix.NsecToTimeval(int64(10 * time.Millisecond)); ; {
		if _, err := unix.Select(0, nil, nil, nil, &tick); !errors.Is(err, unix.EINTR) {
			return
		}
	}
}
