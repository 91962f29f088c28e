package files

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestPublishWaitsForDistantPeers(t *testing.T) {
	const wait, connect = 3 * time.Second, 8 * time.Second
	for name, c := range map[string]struct {
		state publicationState
		ends  time.Duration
	}{
		"first receiver":  {publicationState{connectTime: connect}, connect + wait},
		"second receiver": {publicationState{connectTime: connect, last: content.Stats{Sent: 1}}, connect + lookup.QuietTime},
	} {
		p := publishJob{publishOptions: publishOptions{Groups: []string{""}, Wait: wait}}
		before := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends-1))
		then := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends))
		if before != nil || then == nil {
			t.Errorf("%s: want the end after %v, got %v before and %v then", name, c.ends, before, then)
		}
		c.state.connecting = true
		if err := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends)); err != nil {
			t.Errorf("%s: the command ends while it meets peers: %v", name, err)
		}
	}
}

func TestPublishFailsIfItsReceiversLeaveHalfway(t *testing.T) {
	done := console.ErrStop.Error()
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
		"of another group":   {files: 1, clients: 1, want: "nobody is receiving"},
	} {
		p := publishJob{publishOptions: publishOptions{Groups: []string{""}, Wait: time.Minute}}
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
		if err := p.checkDone(&s, left, at.Add(p.Wait)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

func TestPublicationProgressChecks(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	hosttest.WriteFile(t, path, "x")
	p := publishJob{files: []publishedFile{{path: path, name: "f"}}, publishOptions: publishOptions{Groups: []string{""}, Wait: 3 * time.Second}}
	s := publicationState{}
	at := time.Unix(0, 0)
	look := func(after time.Duration, st content.Stats) error {
		at = at.Add(after)
		return p.checkDone(&s, st, at)
	}
	for i, step := range []struct {
		after time.Duration
		st    content.Stats
		ends  string
	}{
		{0, content.Stats{}, ""},
		{time.Minute, content.Stats{}, ""}, // it is read
		{0, content.Stats{Files: 1}, ""},
		{2 * time.Second, content.Stats{Files: 1, Clients: 1, Behind: 1}, ""},
		{time.Minute, content.Stats{Files: 1, Clients: 1, Behind: 1}, ""},
		{0, content.Stats{Files: 1, Clients: 1, Sent: 1}, ""},
		{lookup.QuietTime / 2, content.Stats{Files: 1, Clients: 2, Behind: 1, Sent: 1}, ""},
		{time.Second, content.Stats{Files: 1, Clients: 2, Sent: 1, Had: 1}, ""},
		{lookup.QuietTime, content.Stats{Files: 1, Clients: 2, Sent: 1, Had: 1}, console.ErrStop.Error()},
		{0, content.Stats{Files: 1}, ""},
		{2 * time.Second, content.Stats{Files: 1}, ""},
		{time.Second, content.Stats{Files: 1}, "waited 3s: nobody is receiving files on this mesh; check that zyre receive is running"},
	} {
		got := ""
		if err := look(step.after, step.st); err != nil {
			got = err.Error()
		}
		if got != step.ends {
			t.Errorf("step %d: %q, want %q", i, got, step.ends)
		}
	}
	if err := os.Remove(p.files[0].path); err != nil {
		t.Fatal(err)
	}
	if err := look(0, content.Stats{}); err == nil || !strings.Contains(err.Error(), "was removed while") {
		t.Errorf("%v", err)
	}
}

func TestPublishFailsIfNoReceiverStoresAFile(t *testing.T) {
	p, st := publishJob{publishOptions: publishOptions{Wait: time.Second}}, content.Stats{Sent: 2}
	s := publicationState{last: st, has: map[string]map[netip.AddrPort]bool{}}
	ends := func(kind content.Kind, name string, port uint16) error {
		s.note(&content.Event{Kind: kind, File: filemq.Entry{Path: name}, Remote: netip.AddrPortFrom(netip.IPv6Loopback(), port)})
		return p.checkDone(&s, st, s.since.Add(p.Wait))
	}
	for _, name := range []string{"a", "b"} {
		if err := ends(content.Sent, name, 1); !errors.Is(err, console.ErrStop) {
			t.Errorf("after %s was sent: %v", name, err)
		}
	}
	if err := ends(content.Failed, "b", 1); err == nil || !strings.Contains(err.Error(), "no peer could receive b:") {
		t.Errorf("after b was refused: %v", err)
	}
	if err := ends(content.Sent, "b", 2); !errors.Is(err, console.ErrStop) {
		t.Errorf("after another receiver got b: %v", err)
	}
}

func TestUnrelatedClientsDoNotExtendTheWaitForever(t *testing.T) {
	p := &publishJob{publishOptions: publishOptions{Wait: 3 * time.Second, Groups: []string{"A"}}}
	began := time.Now()
	s := publicationState{began: began, since: began}
	limit := p.Wait + lookup.Overtime(p.Wait)
	var err error
	for clients := 1; err == nil; clients++ {
		elapsed := time.Duration(clients) * time.Second
		if elapsed > limit {
			t.Fatalf("still waiting after %v", limit)
		}
		err = p.checkDone(&s, content.Stats{Clients: clients}, began.Add(elapsed))
	}
	if !errors.Is(err, errNobody) {
		t.Errorf("got %v", err)
	}
}
