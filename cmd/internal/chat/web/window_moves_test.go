package web

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestWhenAMoveIsSuspected(t *testing.T) {
	type scene struct {
		contact  talk.Person
		stranger zyre.Trouble
	}
	now := time.Now()
	left := now.Add(-time.Minute)
	script := zyre.Trouble{Text: string(diagnosis.RefusedKey), First: left, Last: left.Add(4 * time.Second)}
	for name, tt := range map[string]struct {
		change func(*scene)
		want   bool
	}{
		"encrypted":       {func(*scene) {}, true},
		"new passphrase":  {func(s *scene) { s.stranger.Text = string(diagnosis.OtherPassphrase) }, true},
		"a script":        {func(s *scene) { s.stranger = script }, false},
		"unencrypted":     {func(s *scene) { s.stranger.Text = string(diagnosis.OnlyPeerPlain) }, false},
		"other trouble":   {func(s *scene) { s.stranger.Text = "slow" }, false},
		"nobody is away":  {func(s *scene) { s.contact.Here = true }, false},
		"a guest is away": {func(s *scene) { s.contact.Guest = "a" }, false},
		"an old neighbor": {func(s *scene) { s.stranger.First = left.Add(-time.Hour) }, false},
		"gone again":      {func(s *scene) { s.stranger.Last = left }, false},
	} {
		s := scene{contact: talk.Person{Seen: left}}
		s.stranger = zyre.Trouble{Peer: zyre.ID{1}, Text: string(diagnosis.OnlyPeerSecure), First: left, Last: now}
		tt.change(&s)
		exit, isAnyoneAway := firstExit([]talk.Person{s.contact, {Here: true}})
		check.Equal(t, name, isAnyoneAway && hasNewNeighbor(zyre.Report{Time: now, Troubles: []zyre.Trouble{s.stranger}}, exit), tt.want)
	}
}

func TestTheHintStateOfRelease090Opens(t *testing.T) {
	dir := t.TempDir()
	left := `"left":"` + time.Now().Add(-time.Hour).Format(time.RFC3339Nano) + `"}`
	text := `{"version":1,"port":7,"dismissed":{"nodes":["0102030405060708090A0B0C0D0E0F10"],` + left + `,"announced":{` + left + `}`
	check.NoError(t, os.WriteFile(filepath.Join(dir, formats.ChatWindow), []byte(text), 0o600))
	st := check.Must(readWindowState(dir))
	check.Equal(t, "port", st.Port, 7)
	check.Equal(t, "pauses that are over", []bool{st.Dismissed.isOver(), st.Announced.isOver(), st.Printed.isOver()}, []bool{false, false, true})
	check.Equal(t, "a pause that began in the far future is over", pause{time.Now().AddDate(1, 0, 0)}.isOver(), true)
}
