//go:build unix

package publish

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestExactMovesOnlyTheUsersDifferencesAside(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		s.useSource("a", "b", "gone", "same")
		nas := s.start("nas", "receive DIR --archive --exact")
		const mirror = "publish SRC --mirror --exclude *.log"
		u.run("ann", mirror).wantExit(t, 0)
		u.run("bob", "publish SRC/a --as run/bobs").wantExit(t, 0)
		for _, name := range []string{"a", "gone", "d/mine", "new", "app.log"} {
			hosttest.WriteFile(t, nas.path(name), "mine")
		}
		s.remove("gone")
		s.write("new", "x")
		u.run("ann", mirror+" --check").wantExit(t, 1, "other content  run/a", "to delete      run/gone", "extra          run/ has at least 3")
		nas.wantAside(t, "")
		u.run("ann", mirror).wantExit(t, 0)
		nas.wantTree(t, "a=x app.log=mine b=x bobs=x new=x same=x")
		nas.wantAside(t, "a=mine d/mine=mine gone=mine new=mine")

		check.NoError(t, os.Remove(nas.path("bobs")))
		u.run("ann", mirror+" --check").wantExit(t, 0, "identical")
	})
}

func TestExactLeavesTheUsersDirectoryAlone(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.useSource("a", "b")
		nas := s.start("nas", "receive DIR --archive --exact")
		hosttest.WriteFile(t, nas.path("mine"), "mine")
		for _, name := range []string{"first", "second"} {
			s.start(name, "publish SRC --mirror").wantExit(t, 0, "--exact has no effect")
			nas.wantTree(t, "a=x b=x mine=mine")
		}
		s.start("plain", "receive DIR --exact").wantExit(t, 2, "--exact needs --archive")
	})
}

func TestAMirrorReachesOnlyItsAudience(t *testing.T) {
	long.Only(t)
	r := meshtest.NewRoster(t, "", "gw", "nas copies", "crew", "other")
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		start := func(name, line string) *sceneHost {
			return s.start(name, line+" --roster "+r.Dir(strings.TrimRight(name, "123")))
		}
		nas, crew := start("nas", "receive DIR --archive"), start("crew", "receive DIR --archive --group a --group b")
		other := start("other", "receive DIR --archive")
		s.write("f", "role")
		start("gw1", "publish SRC --mirror --role copies").wantExit(t, 0, "confirmed by 1 device")
		s.write("f", "group")
		start("gw2", "publish SRC --mirror --group a --group b --group c").wantExit(t, 0, "sent 2 times")
		s.write("f", "to")
		start("gw3", "publish SRC --mirror --to other").wantExit(t, 0, "received by other")
		check.Equal(t, "the copies", nas.read("f")+","+crew.read("f")+","+other.read("f"), "role,,to")
		check.Equal(t, "the groups' copies", crew.read("../@a/run/f")+","+crew.read("../@b/run/f")+","+nas.read("../@a/run/f"), "group,group,")
	})
}

func TestAMirrorFailsOnlyForAReceiverThatCounts(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "more than ten bytes")
		s.start("a", "publish SRC --mirror").wantExit(t, 1, "nobody is receiving")
		s.start("choosy", "receive DIR --archive --from other")
		s.start("b", "publish SRC --mirror").wantExit(t, 1, "no peer could receive")
		s.start("nas", "receive DIR --archive")
		s.start("c", "publish SRC --mirror").wantExit(t, 0, "sent once")
		s.start("full", "receive DIR --archive --max-file 10")
		s.start("d", "publish SRC --mirror").wantExit(t, 1, "no room", "1 receiver did not get everything")
		s.start("e", "publish SRC --mirror --expect nas").wantExit(t, 0, "warning: full")
		s.start("f", "publish SRC --mirror --expect choosy,absent --wait 1s").wantExit(t, 1, "confirmed by 0 of 2", "absent: is not here")
		s.start("g", "publish SRC --mirror --expect absent --json").wantExit(t, 1, `{"type":"WAITING","devices":["absent"]}`)
	})
}

func TestAMirrorResumesAfterItsReceiverRestarts(t *testing.T) {
	long.Only(t)
	for name, interrupt := range interruptions {
		t.Run(name, func(t *testing.T) {
			inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
				text := randomText(1, 2_000_000)
				s.write("film", text)
				nas := s.start("nas", "receive DIR --archive")
				p := s.start("p", publish+" --mirror")
				s.lan.SetLink(p.Host, nas.Host, slowLink)
				time.Sleep(70 * time.Second)
				interrupt(nas.Host)
				time.Sleep(5 * time.Second)
				nas.Start()
				p.wantExit(t, 0, "transferred)")
				check.Equal(t, "the copy is complete", nas.read("film") == text, true)
			})
		})
	}
}

func TestAMirrorFailsIfItsReceiverLeavesHalfway(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.write("film", randomText(1, 200_000))
		nas := s.start("nas", "receive DIR --archive")
		p := s.start("p", publish+" --mirror")
		s.lan.SetLink(p.Host, nas.Host, slowLink)
		time.Sleep(3 * time.Second)
		nas.Kill()
		p.wantExit(t, 1, "nas")
	})
}

func TestAStoppedMirrorCountsOnlyTheOutstandingFiles(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(3)
		s.write("movie", randomText(1, 500_000))
		nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --mirror")
		s.lan.SetLink(p.Host, nas.Host, slowLink)
		time.Sleep(20 * time.Second)
		p.Stop()
		p.wantExit(t, 1, "stopped before 1 of 4 files reached every receiver")
	})
}

func TestAMirrorResumesSoonAfterItsSenderRestarts(t *testing.T) {
	long.Only(t)
	for name, interrupt := range interruptions {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				text := randomText(1, 2_000_000)
				s.write("film", text)
				nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --mirror")
				s.lan.SetLink(p.Host, nas.Host, slowLink)
				time.Sleep(70 * time.Second)
				interrupt(p.Host)
				p.exit(t)
				began := time.Now()
				s.start("again", "publish SRC --mirror").wantExit(t, 0, "transferred)")
				check.Equal(t, fmt.Sprint("it is quick, after ", time.Since(began)), time.Since(began) < 10*time.Second, true)
				check.Equal(t, "the copy is complete", nas.read("film") == text, true)
			})
		})
	}
}

func TestAMirrorDropsThePartialFilesThatItsSourceLacks(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.useSource("a")
		s.write("film", randomText(1, 2_000_000))
		nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --mirror")
		s.lan.SetLink(p.Host, nas.Host, slowLink)
		time.Sleep(30 * time.Second)
		p.Stop()
		p.exit(t)
		partials := func() int { return len(check.Must(filepath.Glob(nas.path("../.filemq/part/*.data")))) }
		check.Equal(t, "the partial files after the interruption", partials(), 1)
		s.remove("film")
		s.start("again", "publish SRC --mirror").wantExit(t, 0)
		check.Equal(t, "the partial files", partials(), 0)
	})
}

// startMock runs a receiver that answers each request for a round with the error of answer or, without one, with success.
func (s *publishScene) startMock(answer func() error) {
	s.lan.Host("mock", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Name: "mock", Headers: map[string]string{rollout.Header: rollout.Stores}}))
		defer node.Close(ctx)
		mesh := check.Must(service.Attach(node, service.Options{}))
		handle := func(context.Context, *service.Request) ([]byte, error) { return []byte(`{"summary":{}}`), answer() }
		check.Must(mesh.Serve(access.MirrorService, handle, hooks.LayerEndpoint))
		check.NoError(s.t, node.Join(rollout.OffersGroup))
		<-ctx.Done()
		return nil
	})
}

func TestAMirrorWaitsForABusyReceiverButNotForABrokenOne(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		began := time.Now()
		s.startMock(func() error {
			switch age := time.Since(began); {
			case age < 3*time.Minute:
				return service.ErrBusy
			case age < 4*time.Minute:
				return nil
			}
			return errors.New("broken")
		})
		s.start("waiting", "publish SRC --mirror").wantExit(t, 0, "is busy")
		time.Sleep(time.Minute)
		s.start("failing", "publish SRC --mirror").wantExit(t, 1, "it does not answer")
		standing := s.start("standing", "publish SRC --mirror --stay")
		time.Sleep(10 * time.Minute)
		check.Equal(t, "the warnings", strings.Count(standing.output.String(), "is not being updated"), 1)
	})
}

// limitTraffic runs a round over links that let it send at most limit bytes in time, in both directions together.
func (s *publishScene) limitTraffic(p, nas *sceneHost, limit int, round func()) {
	s.t.Helper()
	const allowed = 20 * time.Second
	link := zyretest.Link{Rate: limit / 2 / int(allowed.Seconds())}
	s.lan.SetLink(p.Host, nas.Host, link)
	s.lan.SetLink(nas.Host, p.Host, link)
	defer s.lan.Heal()
	began := time.Now()
	round()
	took := time.Since(began)
	s.t.Logf("at most %.0f bytes in either direction", took.Seconds()*float64(link.Rate))
	if took > allowed {
		s.t.Errorf("it took %v, so it may have needed more than %d bytes", took, limit)
	}
}

// runAgain repeats a command that has exited.
func (h *sceneHost) runAgain(t *testing.T, texts ...string) {
	t.Helper()
	h.Stop()
	h.Start()
	h.wantExit(t, 0, texts...)
}

func TestAnUnchangedMirrorNeedsLittleTraffic(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		for i := range 6000 {
			s.write(fmt.Sprintf("d%d/f%d", i/100, i), fmt.Sprint(i))
		}
		nas := s.start("nas", "receive DIR --archive")
		p := s.start("p", "publish SRC --mirror")
		p.wantExit(t, 0)
		s.limitTraffic(p, nas, 50_000, func() { p.runAgain(t, "sent 0 times, 6000 had it already") })

		standing := s.start("standing", "publish SRC --mirror --stay --expect nas")
		confirmations := func(n int) {
			zyretest.Wait(t, func() bool { return strings.Count(standing.output.String(), "CONFIRMED") == n }, "no confirmation")
		}
		confirmations(1)
		nas.Stop()
		s.limitTraffic(standing, nas, 50_000, func() {
			nas.Start()
			confirmations(2)
		})
	})
}

func TestRenamedContentIsNotSentAgain(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		for i := range 100 {
			s.write(fmt.Sprint("photos/", i), randomText(byte(i), 200_000))
		}
		logs := []string{"log", "log.1", "log.2", "log.3"}
		for i, name := range logs[:3] {
			s.write(name, randomText(byte(100+i), 5_000_000))
		}
		nas := s.start("nas", "receive DIR --archive")
		p := s.start("p", "publish SRC --mirror")
		p.wantExit(t, 0)
		rename := func(from, to string) {
			check.NoError(t, os.Rename(filepath.Join(s.source, from), filepath.Join(s.source, to)))
		}
		rename("photos", "album")
		s.limitTraffic(p, nas, 100_000, func() { p.runAgain(t, "REUSING   100 files at nas") })
		p.wantText(t, "DELETED", false)
		for i := 3; i > 0; i-- {
			rename(logs[i-1], logs[i])
		}
		s.write("log", "new")
		s.limitTraffic(p, nas, 100_000, func() { p.runAgain(t, "REUSING   3 files at nas") })
		check.Equal(t, "the copy is equal", hosttest.Tree(t, nas.path("")) == hosttest.Tree(t, s.source), true)
	})
}

func TestSeveralReceiversSharePiecesAndGetDeltas(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		image, table := randomText(1, 16<<20), randomText(2, 1<<20)
		s.write("image", image)
		s.write("table", table)
		var receivers []*sceneHost
		p := s.start("p", "publish SRC --mirror --expect a,b,c")
		for _, name := range []string{"a", "b", "c"} {
			receivers = append(receivers, s.start(name, "receive DIR --archive"))
			s.lan.SetLink(p.Host, receivers[len(receivers)-1].Host, zyretest.Link{Rate: 1 << 20})
		}
		p.wantExit(t, 0, "sent 6 times", "from each other")

		s.write("image", "inserted"+image)
		s.write("table", "inserted"+table)
		s.limitTraffic(p, receivers[0], 1<<20, func() { p.runAgain(t) })
		for _, r := range receivers {
			check.Equal(t, "the copies are equal", r.read("image") == "inserted"+image && r.read("table") == "inserted"+table, true)
		}
	})
}

func TestEitherEndOfAMirrorMayBeALeaf(t *testing.T) {
	long.Only(t)
	r := meshtest.NewRoster(t, "", "gw", "nas")
	for name, flags := range map[string][2]string{"sender": {" --leaf", ""}, "receiver": {"", " --leaf"}} {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				image := randomText(1, 5<<20)
				s.write("old", "x")
				nas := s.start("nas", "receive DIR --archive --roster "+r.Dir("nas")+flags[1])
				time.Sleep(time.Minute)
				p := s.start("gw", "publish SRC --mirror --roster "+r.Dir("gw")+flags[0])
				if name == "sender" {
					p.BlockIncoming(true)
				} else {
					nas.BlockIncoming(true)
				}
				p.wantExit(t, 0)
				s.remove("old")
				s.write("image", image)
				began := time.Now()
				p.runAgain(t, "1 deleted")
				check.Equal(t, fmt.Sprint("it is quick, after ", time.Since(began)), time.Since(began) < 20*time.Second, true)
				check.Equal(t, "the copy is equal", hosttest.Tree(t, nas.path("")) == "image="+image, true)
			})
		})
	}
}

func TestARemovedCopyIsCreatedAnew(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.useSource("a", "b")
		nas := s.start("nas", "receive DIR --archive --exact")
		s.start("first", "publish SRC --mirror").wantExit(t, 0)
		check.NoError(t, os.RemoveAll(nas.path("")))
		s.start("second", "publish SRC --mirror").wantExit(t, 0)
		hosttest.WriteFile(t, nas.path("mine"), "mine")
		s.start("standing", "publish SRC --mirror --stay")
		time.Sleep(time.Minute)
		nas.wantTree(t, "a=x b=x")

		check.NoError(t, os.RemoveAll(nas.path("")))
		s.write("c", "x")
		time.Sleep(time.Minute)
		nas.wantTree(t, "a=x b=x c=x")
	})
}

func TestTheDryRunFlagOfRsyncStartsNoRun(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.useSource("a")
		s.start("nas", "receive DIR --archive")
		s.start("dry", "publish SRC --mirror -n --check").wantExit(t, 2, "name of the node")
	})
}

func TestACheckCachesNoListing(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.useSource("a", "b")
		nas := s.start("nas", "receive DIR --archive")
		s.start("first", "publish SRC --mirror").wantExit(t, 0)
		check.NoError(t, os.RemoveAll(nas.path("../.filemq/listings")))
		s.start("check", "publish SRC --mirror --check").wantExit(t, 0)
		check.Equal(t, "the cache", hosttest.Mode(nas.path("../.filemq/listings")), hosttest.Gone)
	})
}
