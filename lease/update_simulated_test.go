package lease_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A recordScene has three voters, and the candidates ann and bob.
type recordScene struct {
	t        *testing.T
	lan      *zyretest.LAN
	hosts    []*meshtest.Host
	voters   []*lease.Voter
	ann, bob *candidateHost
}

type candidateHost struct {
	*meshtest.Host
	*lease.Lease
	mu     sync.Mutex
	logged strings.Builder
}

func (h *candidateHost) Write(p []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.logged.Write(p)
}

func (h *candidateHost) count(text string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return strings.Count(h.logged.String(), text)
}

func playRecord(t *testing.T, seed uint64, play func(t *testing.T, s *recordScene)) {
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
		s := &recordScene{t: t, lan: lan, voters: make([]*lease.Voter, 3), ann: new(candidateHost), bob: new(candidateHost)}
		var ids []zyre.ID
		for i := range s.voters {
			s.hosts = append(s.hosts, meshtest.AddHost(lan, fmt.Sprint("voter", i)))
			ids = append(ids, s.hosts[i].ID())
			s.vote(i)
			defer func() { _ = s.voters[i].Close(t.Context()) }()
		}
		for i, h := range []*candidateHost{s.ann, s.bob} {
			h.Host = meshtest.AddHost(lan, []string{"ann", "bob"}[i])
			h.Lease = check.Must(lease.Open(h.Mesh, "job", lease.Options{Voters: ids, Logger: slog.New(slog.NewTextHandler(h, nil))}))
			defer h.Close(t.Context())
		}
		play(t, s)
	})
}

func (s *recordScene) file(i int) string { return filepath.Join(s.hosts[i].Dir, "job.lease") }

func (s *recordScene) vote(i int) {
	s.voters[i] = check.Must(lease.Vote(s.hosts[i].Mesh, "job", s.file(i)))
}

func (s *recordScene) hold(h *candidateHost) *lease.Term { return check.Must(h.Hold(s.t.Context())) }

// set writes a key, and waits at most ten seconds.
func (s *recordScene) set(term *lease.Term, key string, value any) error {
	ctx, cancel := context.WithTimeout(s.t.Context(), 10*time.Second)
	defer cancel()
	return term.Update(ctx, func(tx *lease.Tx) error {
		tx.Set(key, value)
		return nil
	})
}

func (s *recordScene) want(term *lease.Term, want string) {
	s.t.Helper()
	var got map[string]any
	check.NoError(s.t, term.Update(s.t.Context(), func(tx *lease.Tx) error {
		got = maps.Collect(tx.All[any](""))
		return nil
	}))
	check.Equal(s.t, "the record", fmt.Sprint(got), "map["+want+"]")
}

func wantError(t *testing.T, err error, text string, isInDoubt bool, targets ...error) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) || errors.Is(err, service.ErrInDoubt) != isInDoubt {
		t.Errorf("got %v, want an error with %q, and in doubt: %t", err, text, isInDoubt)
	}
	for _, target := range targets {
		check.Equal(t, fmt.Sprintf("whether %v matches %v", err, target), errors.Is(err, target), true)
	}
}

func TestATransactionSeesItsWritesAndFailsAsAWhole(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		term, errOwn := s.hold(s.ann), errors.New("own")
		var kept *lease.Tx
		check.NoError(t, errors.Join(s.set(term, "k/b", 2), s.set(term, "k/c", 3), s.set(term, "text", "a\tb\n")))
		check.NoError(t, term.Update(t.Context(), func(tx *lease.Tx) error {
			kept = tx
			tx.Set("k/a", 1)
			tx.Set("k/b", 4)
			tx.Delete("k/c")
			tx.Delete("text")
			_, exists := tx.Get[int]("k/c")
			check.Equal(t, "whether a deleted key exists", exists, false)
			seen := ""
			for key, value := range tx.All[int]("k/") {
				seen += fmt.Sprint(key, "=", value, " ")
				tx.Set("k/c", 5)
			}
			check.Equal(t, "the keys", seen, "k/a=1 k/b=4 ")
			return nil
		}))
		for text, fail := range map[string]func(tx *lease.Tx) error{
			"own":              func(*lease.Tx) error { return errOwn },
			"cannot unmarshal": func(tx *lease.Tx) error { tx.Get[string]("k/a"); return errOwn },
			"unsupported type": func(tx *lease.Tx) error { tx.Set("f", t.Name); return nil },
			"must be UTF-8":    func(tx *lease.Tx) error { tx.Set("k", "caf\xe9"); return nil },
			"exported fields":  func(tx *lease.Tx) error { tx.Set("k", errOwn); return nil },
			`""`:               func(tx *lease.Tx) error { tx.Delete(""); return nil },
			`"a\tb"`:           func(tx *lease.Tx) error { tx.Set("a\tb", 1); return nil },
			`"\xff"`:           func(tx *lease.Tx) error { tx.Set("\xff", 1); return nil },
			"1 to 255 bytes":   func(tx *lease.Tx) error { tx.Set(strings.Repeat("k", 256), 1); return nil },
		} {
			wantError(t, term.Update(t.Context(), func(tx *lease.Tx) error {
				tx.Set("partial", true)
				return fail(tx)
			}), text, false)
		}
		for _, misuse := range []func(){
			func() { kept.Get[int]("k/a") },
			func() {
				_ = term.Update(t.Context(), func(tx *lease.Tx) error { tx.Set("partial", true); panic("own") })
			},
		} {
			func() {
				defer func() { check.Equal(t, "a panic", recover() != nil, true) }()
				misuse()
			}()
		}
		check.NoError(t, term.Close(t.Context()))
		wantError(t, s.set(term, "late", 1), "closed", false, lease.ErrLost)
		s.want(s.hold(s.bob), "k/a:1 k/b:4 k/c:5")
	})
}

func TestAFullRecordIsTakenOverOnASlowLink(t *testing.T) {
	long.Only(t)
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		term, key := s.hold(s.ann), strings.Repeat("k", 255)
		room := 8<<20 - len(key) - len(`""`) - 2
		wantError(t, s.set(term, key, strings.Repeat("x", room+1)), "8 MiB", false, lease.ErrFull)
		check.NoError(t, s.set(term, key, strings.Repeat("x", room)))
		wantError(t, s.set(term, "a", 1), "8 MiB", false, lease.ErrFull)
		check.NoError(t, term.Close(t.Context()))
		for _, h := range s.hosts {
			s.lan.SetLink(h.Host, s.bob.Host.Host, zyretest.Link{Rate: 1_000_000 / 8, Delay: 50 * time.Millisecond})
		}
		term = s.hold(s.bob)
		check.NoError(t, term.Update(t.Context(), func(tx *lease.Tx) error {
			value, _ := tx.Get[string](key)
			check.Equal(t, "the length", len(value), room)
			tx.Delete(key)
			tx.Set("a", 1)
			return nil
		}))
		s.want(term, "a:1")
	})
}

func TestUpdateWorksAt64KbitWithARoundTripOfASecond(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		link := zyretest.Link{Rate: 8000, Delay: 500 * time.Millisecond}
		for _, h := range s.hosts {
			s.lan.SetLink(h.Host, s.ann.Host.Host, link)
			s.lan.SetLink(s.ann.Host.Host, h.Host, link)
		}
		term := s.hold(s.ann)
		check.NoError(t, term.Update(t.Context(), func(tx *lease.Tx) error {
			tx.Set("a", strings.Repeat("x", 100_000))
			return nil
		}))
		check.NoError(t, s.set(term, "a", 1))
		check.Equal(t, "the warnings", s.ann.count("does not store"), 0)
	})
}

func TestASuccessorAnswersSoon(t *testing.T) {
	for seed := range long.Pick[uint64](2, 60) {
		playRecord(t, seed, func(t *testing.T, s *recordScene) {
			term, limit := s.hold(s.ann), 6500*time.Millisecond
			check.NoError(t, s.set(term, "a", 1))
			next := make(chan *lease.Term)
			go func() { next <- s.hold(s.bob) }()
			time.Sleep(2*time.Second + time.Duration(seed)*37*time.Millisecond)
			began := time.Now()
			if seed%2 == 0 {
				s.lan.Partition(s.ann.Host.Host)
			} else {
				limit = 1200 * time.Millisecond
				check.NoError(t, term.Close(t.Context()))
			}
			s.want(<-next, "a:1")
			check.Equal(t, fmt.Sprint("whether ", time.Since(began), " is in time"), time.Since(began) <= limit, true)
		})
	}
}

func TestAHolderWithoutAQuorumNeitherReadsNorWrites(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		term := s.hold(s.ann)
		check.NoError(t, s.set(term, "a", 1))
		s.lan.Partition(s.ann.Host.Host)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		wantError(t, term.Update(ctx, func(*lease.Tx) error { return errors.New("unconfirmed") }), s.hosts[0].ID().String(), false, context.DeadlineExceeded)
		wantError(t, term.Update(ctx, func(*lease.Tx) error { panic("it must not run") }), "deadline", false)
		wantError(t, s.set(term, "a", 2), "may still take effect", true, lease.ErrLost)
		wantError(t, s.set(term, "a", 3), "lost", false, lease.ErrLost)
		s.want(s.hold(s.bob), "a:1")
	})
}

func TestFirstUseNeedsAllVoters(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		s.lan.Partition(s.hosts[2].Host)
		term := s.hold(s.ann)
		time.Sleep(time.Minute)
		check.Equal(t, "the files of a lease without a record", len(check.Must(filepath.Glob(s.file(0)+".record*"))), 0)
		wantError(t, s.set(term, "a", 1), "only once all voters have answered; voter "+s.hosts[2].ID().String()+": it is not connected", false)
		check.Equal(t, "the warnings", s.ann.count("does not store"), 1)
		check.Equal(t, "those that explain the wait", s.ann.count("transactions wait for this voter"), 1)
		s.lan.Heal()
		check.NoError(t, s.set(term, "a", 2))
		time.Sleep(time.Second)
		check.Equal(t, "the recoveries", s.ann.count("record again"), 1)
		s.lan.Partition(s.hosts[0].Host)
		s.want(term, "a:2")
	})
}

func TestTheRecordSurvivesARepeatedEpoch(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		ctx, first := t.Context(), s.hold(s.ann)
		check.NoError(t, errors.Join(s.set(first, "a", 1), first.Close(ctx)))
		s.lan.Partition(s.hosts[2].Host)
		second := s.hold(s.ann)
		check.NoError(t, errors.Join(s.set(second, "a", 2), second.Close(ctx), s.voters[0].Close(ctx), s.voters[2].Close(ctx)))
		time.Sleep(time.Minute)
		check.NoError(t, errors.Join(os.Remove(s.file(0)), os.Remove(s.file(0)+".record")))
		s.lan.Heal()
		s.lan.Partition(s.hosts[1].Host)
		s.vote(0)
		s.vote(2)

		var epochs []uint64
		check.NoError(t, s.bob.Run(ctx, func(_ context.Context, term *lease.Term) error {
			if epochs = append(epochs, term.Epoch()); len(epochs) > 1 {
				s.want(term, "a:2")
				return nil
			}
			wantError(t, s.set(term, "a", 3), "no copy yet", false, context.DeadlineExceeded)
			s.lan.Heal()
			wantError(t, s.set(term, "a", 4), "another term", false, lease.ErrLost)
			return nil
		}))
		check.Equal(t, "the epochs", fmt.Sprint(first.Epoch(), second.Epoch(), epochs), "1 2 [2 3]")
	})
}

func TestAllVotersCanBeRestoredFromOneCopy(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		var term *lease.Term
		for i := range 3 {
			term = s.hold(s.ann)
			check.NoError(t, errors.Join(s.set(term, "a", i), term.Close(t.Context())))
		}
		backup := check.Must(os.ReadFile(s.file(0) + ".record"))
		for i, v := range s.voters {
			check.NoError(t, errors.Join(v.Close(t.Context()), os.Remove(s.file(i)), os.WriteFile(s.file(i)+".record", backup, 0o600)))
			s.vote(i)
		}
		next := s.hold(s.bob)
		s.want(next, "a:2")
		check.Equal(t, "the epoch", next.Epoch(), term.Epoch()+1)
	})
}

func TestAVoterRefusesAnImplausibleRequest(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		call := func(body string) error {
			_, err := s.bob.Mesh.Call(t.Context(), "lease/job.open", []byte(body), service.To(s.hosts[0].ID()))
			return err
		}
		wantError(t, call("1000000001 1 0 0 0 0 0\n"), "above the highest", false)
		wantError(t, call("0 0 0 0 0 0 0\n"), "expected a number", false)
		wantError(t, call("1"), "malformed", false)
		check.NoError(t, call("70 1 0 0 0 0 0\n"))
		s.lan.Partition(s.hosts[1].Host)
		check.Equal(t, "the next epoch", s.hold(s.ann).Epoch(), 71)
	})
}

func TestRunEndsItsWorkWithTheTermOrTheContext(t *testing.T) {
	playRecord(t, 1, func(t *testing.T, s *recordScene) {
		type key struct{}
		ctx, cancel := context.WithCancel(context.WithValue(t.Context(), key{}, 1))
		defer cancel()
		errResult, runs := errors.New("result"), 0
		err := s.ann.Run(ctx, func(working context.Context, term *lease.Term) error {
			check.Equal[any](t, "the value", working.Value(key{}), 1)
			if runs++; runs == 1 {
				s.lan.Partition(s.ann.Host.Host)
				<-working.Done()
				wantError(t, context.Cause(working), "quorum", false, lease.ErrLost)
				s.lan.Heal()
				return errors.New("interrupted")
			}
			cancel()
			<-working.Done()
			check.NoError(t, s.set(term, "last", true)) // The term lasts until work returns.
			return errResult
		})
		check.Equal(t, "the result", err, errResult)
		check.Equal(t, "the runs and warnings", fmt.Sprint(runs, s.ann.count("interrupted")), "2 1")
		check.Equal(t, "the result of a later call", s.ann.Run(ctx, nil), context.Canceled)

		began := time.Now()
		err = s.bob.Run(t.Context(), func(working context.Context, _ *lease.Term) error {
			check.Equal(t, "whether the lease was released", time.Since(began) < 2*time.Second, true)
			check.NoError(t, s.bob.Mesh.Close(t.Context()))
			<-working.Done()
			return nil
		})
		wantError(t, err, "closed", false, zyre.ErrClosed)
	})
}
