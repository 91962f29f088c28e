package chat

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAFileOutlivesASenderWithoutADirectory(t *testing.T) {
	content := strings.Repeat("x", 1<<20)
	path := newFile(t, "report", content)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann")
		for _, name := range []string{"slow link", "same file again"} {
			cron := addUser(t, lan, name, withoutDir)
			lan.SetLink(cron.Host, ann.Host, zyretest.Link{Rate: 20_000, Delay: 100 * time.Millisecond})
			sent := check.Must(cron.room().SendFile(t.Context(), path))
			check.NoError(t, shutDown(cron.chat()))
			check.Equal(t, name+": ann has the file", ann.fetch(sent.ID) == content, true)
		}
	})
}

func TestShutdownReportsTheLossOfTheOnlyCopy(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addUser(t, lan, "bot", withoutDir)
		cron := addUser(t, lan, "cron", withoutDir)
		time.Sleep(2 * time.Second)
		check.Must(cron.room().SendFile(t.Context(), newFile(t, "report", "x")))
		start := time.Now()
		check.Equal(t, "nobody fetches it", errors.Is(shutDown(cron.chat()), zyre.ErrUnconfirmed), true)
		check.Equal(t, "the wait", time.Since(start).Round(time.Second), 3*time.Second)

		for name, size := range map[string]int{"in the last piece": 60_000, "midway": 2 << 20} {
			ann := addUser(t, lan, "ann "+name)
			cron = addUser(t, lan, name, withoutDir)
			time.Sleep(5 * time.Second)
			lan.SetLink(cron.Host, ann.Host, zyretest.Link{Rate: 10_000})
			check.Must(cron.room().SendFile(t.Context(), newFile(t, "report", strings.Repeat("x", size))))
			time.Sleep(3 * time.Second)
			ann.crash()
			check.Equal(t, "the receiver fails "+name, errors.Is(shutDown(cron.chat()), zyre.ErrUnconfirmed), true)
		}
	})
}
