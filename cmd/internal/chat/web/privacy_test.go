package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// Behind a proxy, the warnings contain the guest link. A guest who got them could invite others even after the
// host has renewed that link.
func TestOnlyTheHostGetsWarningsWithADeviceLink(t *testing.T) {
	chat, _ := startChat(t, "ann", "")
	s := serve(t, chat, Options{Hosts: []string{"chat.test"}})
	w, _ := startWindow(t, s)
	forHost := openWindow(t, w).must("deviceLink", "").Link.Warnings
	check.Equal(t, "warnings for the host", strings.Join(forHost, "\n"), strings.Join(s.Warnings(), "\n"))
	check.Equal(t, "they contain the token", strings.Contains(strings.Join(forHost, "\n"), s.currentToken()), true)

	forGuest := joined(t, s, "Mia").open().must("deviceLink", "").Link.Warnings
	check.Equal(t, "warnings for a guest", strings.Join(forGuest, "\n"), "")
}

// With the digest of the original, nobody else could download the file.
func TestAPartlyCleanedFileIsSentWithItsNewDigest(t *testing.T) {
	const gpsTrack = "\x00\x00\x00\x08gpmd" // cannot be removed
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.stageAll("k", "a.mp4", locatedVideo+gpsTrack)
	b.finish("k", office, tryRemoving).want(http.StatusOK, `{"sent":true,"located":["a.mp4"]}`)
	check.Equal(t, "content", b.lastFile(s), cleanVideo+gpsTrack)
	sent := s.chat.Host().Messages("office", 1)[0].File
	check.Equal(t, "the digest matches", sent.Matches(t.Context(), strings.NewReader(cleanVideo+gpsTrack)), true)
}
