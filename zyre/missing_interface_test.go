package zyre

import (
	"bytes"
	"log"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// lackingHost is a host on which a term of the selector matches nothing until a given time.
type lackingHost struct {
	transport
	broadcaster
	term  string
	until time.Time
}

func (h *lackingHost) broadcast(cfg beacon.Config, handler beacon.Handler) (_ broadcaster, err error) {
	h.broadcaster, err = h.transport.broadcast(cfg, handler)
	return h, err
}

func (h *lackingHost) Report() beacon.Report {
	eth0 := beacon.AddressReport{Name: "eth0"}
	r := beacon.Report{Addresses: []beacon.AddressReport{eth0, eth0}}
	if time.Now().Before(h.until) {
		r.Unmatched = []string{h.term}
	}
	return r
}

func TestAMissingInterfaceWarnsWithoutALogger(t *testing.T) {
	for name, c := range map[string]struct {
		term             string
		missing, running time.Duration
		logger           *slog.Logger
		warnings         int
	}{
		"mistyped":      {term: "eht0", missing: time.Hour, running: time.Minute, warnings: 1},
		"late":          {term: "wlan0", missing: 4 * time.Second, running: time.Minute},
		"excluded":      {term: "!docker0", missing: time.Hour, running: time.Minute},
		"closed early":  {term: "wlan0", missing: time.Hour, running: time.Second},
		"with a logger": {term: "eht0", missing: time.Hour, running: time.Minute, logger: slog.New(slog.DiscardHandler)},
	} {
		t.Run(name, func(t *testing.T) {
			var standard bytes.Buffer
			defer log.SetOutput(log.Writer())
			log.SetOutput(&standard) // where slog.Default writes
			synctest.Test(t, func(t *testing.T) {
				host := &lackingHost{transport: newLAN().host(), term: c.term, until: time.Now().Add(c.missing)}
				n := check.Must(start(t.Context(), Config{Interface: c.term, Logger: c.logger}, host))
				<-time.After(c.running)
				check.NoError(t, n.Close(t.Context()))
			})
			check.Equal(t, "warnings", strings.Count(standard.String(), "no interface matches "+c.term), c.warnings)
			check.Equal(t, "lists of interfaces", strings.Count(standard.String(), "this host has eth0:"), c.warnings)
		})
	}
}
