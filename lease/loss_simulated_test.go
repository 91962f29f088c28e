package lease_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/lease"
)

// restart stops all voters, calls change, and starts them again.
func (s *recordScene) restart(change func()) {
	for _, v := range s.voters {
		check.NoError(s.t, v.Close(s.t.Context()))
	}
	change()
	for i := range s.voters {
		s.vote(i)
	}
}

func (s *recordScene) remove(suffix string, voters ...int) {
	for _, i := range voters {
		check.NoError(s.t, os.Remove(s.file(i)+suffix))
	}
}

// forget removes the braces from all state files, which are then like those of 0.11.0.
func (s *recordScene) forget() {
	for i := range s.voters {
		text := string(check.Must(os.ReadFile(s.file(i))))
		check.Equal(s.t, "whether the state file notes the record", strings.Contains(text, "{"), true)
		check.NoError(s.t, os.WriteFile(s.file(i), []byte(strings.NewReplacer("{", "", "}", "").Replace(text)), 0o600))
	}
}

func TestALostRecordWaitsForAnOperator(t *testing.T) {
	for name, lose := range map[string]func(s *recordScene){
		"two copies":                 func(s *recordScene) { s.remove(".record", 0, 1) },
		"all copies":                 func(s *recordScene) { s.remove(".record", 0, 1, 2) },
		"all files of two voters":    func(s *recordScene) { s.remove(".record", 0, 1); s.remove("", 0, 1) },
		"all but one state file":     func(s *recordScene) { s.remove(".record", 0, 1, 2); s.remove("", 0, 1) },
		"two copies of older voters": func(s *recordScene) { s.remove(".record", 0, 1); s.forget() },
	} {
		t.Run(name, func(t *testing.T) {
			playRecord(t, 1, func(t *testing.T, s *recordScene) {
				first := s.hold(s.ann)
				check.NoError(t, s.set(first, "a", 1))
				time.Sleep(time.Second)
				s.lan.Partition(s.hosts[2].Host)
				check.NoError(t, errors.Join(s.set(first, "a", 2), first.Close(t.Context())))
				newest := check.Must(os.ReadFile(s.file(0) + ".record"))
				s.restart(func() { lose(s) })
				s.lan.Heal()
				time.Sleep(time.Minute)

				for range 2 { // The files that the first term leaves must not satisfy the second.
					// Run tries again if lost state files have repeated an epoch.
					err := s.bob.Run(t.Context(), func(_ context.Context, term *lease.Term) error { return s.set(term, "a", 3) })
					wantError(t, err, "restore the record or reset it", false, context.DeadlineExceeded)
					s.restart(func() {})
				}
				check.Equal(t, "the errors in the log", s.bob.count(`level=ERROR msg="transactions wait`), 2)

				term := s.hold(s.bob)
				wantError(t, s.set(term, "a", 3), "a quorum of voters has no copy", false)
				s.restart(func() {
					for i := range s.voters {
						check.NoError(t, os.WriteFile(s.file(i)+".record", newest, 0o600))
					}
				})
				s.want(term, "a:2")
			})
		})
	}
}

func TestAnOlderVoterIsProtectedOnceAHolderHasUsedIt(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		use := func(want string) {
			term := s.hold(s.ann)
			s.want(term, want)
			check.NoError(t, s.set(term, "a", 1))
			time.Sleep(time.Second)
			check.NoError(t, term.Close(t.Context()))
		}
		use("")
		s.restart(s.forget)
		use("a:1")
		s.restart(func() { s.remove(".record", 0, 1, 2) })
		term := s.hold(s.ann)
		wantError(t, s.set(term, "a", 2), "a quorum of voters has no copy", false)
		check.NoError(t, term.Close(t.Context()))
		s.restart(func() { s.remove(".record", 0, 1, 2); s.forget() })
		use("")
	})
}

func TestOneLostCopyIsRefilled(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		first := s.hold(s.ann)
		check.NoError(t, errors.Join(s.set(first, "a", 1), first.Close(t.Context())))
		for i := range s.voters {
			s.restart(func() { s.remove(".record", i) })
			term := s.hold(s.bob)
			s.want(term, "a:1")
			time.Sleep(time.Second)
			check.NoError(t, term.Close(t.Context()))
		}
	})
}
