package publishcmd

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func TestPublishFailsIfItsReceiversLeaveHalfway(t *testing.T) {
	done := console.ErrEnough.Error()
	for name, c := range map[string]struct {
		files, sent     int
		had, bytes      uint64
		clients, behind int // before they leave
		want            string
	}{
		"half":               {files: 4, sent: 2, clients: 1, behind: 1, want: "nobody got f2, f3;"},
		"many":               {files: 50, sent: 1, clients: 1, behind: 1, want: "f10 and 39 more;"},
		"part of one":        {files: 1, bytes: 9, clients: 1, behind: 1, want: "nobody got f0;"},
		"had one":            {files: 3, sent: 1, had: 1, clients: 1, behind: 1, want: "nobody got some of f1, f2;"},
		"two had the same":   {files: 2, had: 2, clients: 2, behind: 2, want: "nobody got some of f0, f1;"},
		"had the rest":       {files: 3, sent: 1, had: 2, clients: 1, behind: 1, want: done},
		"one of two had all": {files: 3, had: 3, clients: 2, behind: 1, want: done},
		"got all":            {files: 3, sent: 3, clients: 2, behind: 2, want: done},
		"of another group":   {files: 1, clients: 1, want: "nobody receives"},
	} {
		p := publishJob{groups: []string{""}, wait: time.Minute}
		s := publicationState{has: map[string]map[netip.AddrPort]bool{}}
		for i := range c.files {
			p.files = append(p.files, publishedFile{path: ".", name: fmt.Sprint("f", i)})
		}
		for _, f := range p.files[:c.sent] {
			s.note(&content.Event{Kind: content.Sent, File: filemq.Entry{Path: f.name}})
		}
		left := content.Stats{Files: c.files, Sent: uint64(c.sent), Had: c.had, SentBytes: c.bytes}
		there := left
		there.Clients = c.clients
		there.Behind = c.behind
		var at time.Time
		for _, st := range []content.Stats{there, left, left} {
			if err := p.checkDone(&s, st, at); err != nil {
				t.Errorf("%s: no receiver had the time to return: %v", name, err)
			}
		}
		if err := p.checkDone(&s, left, at.Add(p.wait)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}
