package publish

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

var resultSeeds = flag.Int("result-seeds", 0, "the number of seeds of TestReportedResultsMatchTheInboxes")

func randomText(seed byte, size int) string {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(data) // never fails
	return string(data)
}

// A resultsModel publishes files to receivers that may be unable to report, full, cut off, restarted or switched off.
type resultsModel struct {
	*publishScene
	rng       *rand.Rand
	files     map[string]string
	receivers []*modelReceiver
}

type modelReceiver struct {
	*sceneHost
	name            string
	isPlain, isFull bool
	mayLoseReports  bool // it has crashed, so it may have more than it has reported
	isOff           bool
}

func TestReportedResultsMatchTheInboxes(t *testing.T) {
	for seed := range uint64(cmp.Or(*resultSeeds, long.Pick(3, 9))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			flags := []string{"", "--expect r0,r1,r2", "--to r0"}[seed%3]
			playPublish(t, seed, func(t *testing.T, s *publishScene) {
				m := &resultsModel{publishScene: s, rng: rand.New(rand.NewPCG(seed, 1)), files: map[string]string{}}
				m.populate()
				p := s.start("p", "publish SRC --wait 40s "+flags)
				m.disturb(p)
				switch code := p.exit(t); seed % 3 {
				case 0:
					m.checkPlain(p, code)
				case 1:
					m.checkConfirmed(p, code, "CONFIRMED ", m.receivers)
				default:
					m.checkConfirmed(p, code, "received by ", m.receivers[:1])
					check.Equal(t, "files at other receivers", m.copiesAt(m.receivers[1])+m.copiesAt(m.receivers[2]), 0)
				}
			})
		})
	}
}

func (m *resultsModel) populate() {
	for i := range minBulkFiles + 2 {
		name := fmt.Sprint("f", i)
		m.files[name] = randomText(byte(i), 20_000+m.rng.IntN(60_000))
		m.write(name, m.files[name])
	}
	for i := range 3 {
		r := &modelReceiver{name: fmt.Sprint("r", i), isPlain: i > 0 && m.rng.IntN(2) == 0, isFull: m.rng.IntN(3) == 0}
		room := int64(1 << 30)
		if r.isFull {
			room = 150_000
		}
		if r.isPlain {
			r.sceneHost = m.startPlain(r.name, dirstore.Room{Folder: room})
		} else {
			r.sceneHost = m.start(r.name, fmt.Sprint("receive DIR --max-inbox ", room))
		}
		m.receivers = append(m.receivers, r)
	}
	time.Sleep(time.Second)
}

// disturb gives each receiver at most one fault during its transfers, which take several seconds.
func (m *resultsModel) disturb(p *sceneHost) {
	for _, r := range m.receivers {
		m.lan.SetLink(p.Host, r.Host, zyretest.Link{Delay: 5 * time.Millisecond, Rate: 60_000})
	}
	time.Sleep(time.Second)
	for _, r := range m.receivers {
		time.Sleep(time.Duration(m.rng.IntN(1000)) * time.Millisecond)
		switch m.rng.IntN(6) {
		case 0:
			r.Isolate(true)
			timer := time.AfterFunc(time.Duration(1+m.rng.IntN(40))*time.Second, func() { r.Isolate(false) })
			m.t.Cleanup(func() { timer.Stop() })
		case 1:
			m.lan.Reset(p.Host, r.Host)
		case 2:
			r.Kill()
			r.Start()
			r.mayLoseReports = true
		case 3:
			r.Stop()
			r.mayLoseReports = r.isPlain
			r.isOff = true
		}
	}
}

func (m *resultsModel) copiesAt(r *modelReceiver) (n int) {
	for name, text := range m.files {
		if r.read(name) == text {
			n++
		}
	}
	return n
}

func (m *resultsModel) checkConfirmed(p *sceneHost, code int, confirmation string, expected []*modelReceiver) {
	haveAll := true
	for _, r := range expected {
		hasAll := m.copiesAt(r) == len(m.files)
		p.wantText(m.t, confirmation+r.name, hasAll)
		check.Equal(m.t, r.name+" has all files", hasAll, !r.isFull && !r.isOff)
		haveAll = haveAll && hasAll
	}
	check.Equal(m.t, "success", code == 0, haveAll)
}

func (m *resultsModel) checkPlain(p *sceneHost, code int) {
	output := p.output.String()
	copies, isExact := 0, true
	for _, r := range m.receivers {
		copies += m.copiesAt(r)
		isExact = isExact && !r.mayLoseReports
		isBlamed := regexp.MustCompile(`warning: .*\b` + r.name + ` `).MatchString(output)
		check.Equal(m.t, r.name+" is blamed", isBlamed, m.copiesAt(r) < len(m.files))
		check.Equal(m.t, r.name+" lacks files", isBlamed, r.isFull || r.isOff)
		if failure := regexp.MustCompile(r.name + ` \w+ \w+ not store run/(\w+)(.*)`).FindStringSubmatch(output); failure != nil {
			check.Equal(m.t, "the size of the failed file at "+r.name, len(r.read(failure[1])), 0)
			check.Equal(m.t, "the cause is named for "+r.name, strings.Contains(failure[2], "no room"), !r.isPlain)
		}
	}
	check.Equal(m.t, "success", code == 0, copies == len(m.receivers)*len(m.files))
	isEachReached := true
	for name, text := range m.files {
		isEachReached = isEachReached && slices.ContainsFunc(m.receivers, func(r *modelReceiver) bool { return r.read(name) == text })
	}
	if isEachReached && isExact {
		p.wantText(m.t, fmt.Sprintf("sent %d times, nobody had", copies), true)
	}
	if m.t.Failed() {
		m.t.Log(output)
	}
}
