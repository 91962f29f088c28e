//go:build long

package web

import (
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAnotherUserCannotRedeemTheBrowsersURL(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("other users cannot read a command line")
	}
	chat, _ := startChat(t, "ann", t.TempDir())
	w, _ := startWindow(t, serve(t, chat, Options{}))
	setUser := func(uid int) {
		w.server.mu.Lock() // each request takes it before it reads uid
		defer w.server.mu.Unlock()
		w.uid = uid
	}
	b := visitWindow(t, w)
	for _, links := range []Links{w.Links(), check.Must(Reopen(t.Context(), chat.Dir()))} {
		setUser(os.Geteuid() + 1)
		b.redeem(links.Browser).want(http.StatusForbidden, "different users")
		b.redeem(links.Private).want(http.StatusOK, w.keys.Request)
		b.redeem(links.Private).want(http.StatusForbidden, "already used")
		setUser(os.Geteuid())
		b.redeem(links.Browser).want(http.StatusOK, w.keys.Request)
	}
}

func TestLsofFindsTheUserOfAConnection(t *testing.T) {
	if _, err := exec.LookPath("lsof"); err != nil {
		t.Skip(err)
	}
	listener := check.Must(listenOnLoopback(t.Context(), 0))
	defer listener.Close()
	client := check.Must(net.Dial("tcp", listener.Addr().String()))
	defer client.Close()
	accepted := check.Must(listener.Accept())
	defer accepted.Close()
	conn := loopbackConn{netip.MustParseAddrPort(client.LocalAddr().String()), netip.MustParseAddrPort(listener.Addr().String())}
	check.Equal(t, "own user", check.Must(conn.isListedByLsof(t.Context(), os.Geteuid())), true)
	check.Equal(t, "another user", check.Must(conn.isListedByLsof(t.Context(), os.Geteuid()+1)), false)
	client.Close()
	check.Equal(t, "only the server's end", check.Must(conn.isListedByLsof(t.Context(), os.Geteuid())), false)
}

func TestOnlyTheClientsOpenSocketHasAnOwner(t *testing.T) {
	// This IP address reads the same in both byte orders.
	conn := loopbackConn{netip.MustParseAddrPort("127.0.0.127:16"), netip.MustParseAddrPort("127.0.0.127:32")}
	for row, want := range map[string]string{
		"0: 7F00007F:0010 7F00007F:0020 01 0:0 00:0 0 1000 0 77": "1000",
		"0: 7F00007F:0020 7F00007F:0010 01 0:0 00:0 0 1000 0 77": "",
		"0: 7F00007F:0010 7F00007F:0021 01 0:0 00:0 0 1000 0 77": "",
		"0: 7F00007F:0010 7F00007F:0020 05 0:0 00:0 0 0 0 0":     "",
		"sl local_address rem_address st":                        "",
	} {
		got, _ := conn.ownerIn(row)
		check.Equal(t, row, got, want)
	}
}

func TestTheLinkKeyOnlyDownloads(t *testing.T) {
	w, _ := startWindow(t, startServer(t))
	b := visitWindow(t, w)
	check.Equal(t, "attaching", w.owner.seat.Attach(t.Context(), "office", "a.txt", strings.NewReader("content")), nil)
	id := w.owner.seat.Messages("office", 1)[0].ID
	key := "?auth=" + w.keys.Link
	b.do("GET", "/api/files/"+id+key, "").want(http.StatusOK, "content")
	b.do("GET", "/api/files/"+id+"/preview"+key, "").want(http.StatusNotFound, "no preview")
	b.do("GET", "/api/batches/"+id+"/zip"+key, "").want(http.StatusOK, "content")
	for _, path := range []string{"/api/seat", "/api/socket", "/api/uploads/k", "/api/batches/" + id, "/api/files/../socket"} {
		b.do("GET", path+key, "").want(http.StatusForbidden, "not signed in")
	}
}

func TestAnyUpgradeHeaderNeedsAnOrigin(t *testing.T) {
	r := &http.Request{Method: http.MethodGet, Header: http.Header{"Upgrade": {"", "websocket"}}}
	check.Equal(t, "accepted", hasOwnOrigin(r), false)
}

func TestOnlyTheOwnerLearnsTheNamesOfGivenSecrets(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	own := visitWindow(t, w).dialWith("?auth=" + w.keys.Request).next().Presence.SecretNames
	check.Equal(t, "the owner's names", strings.Join(own, " "), "tls.pem")
	mia := joined(t, s, "Mia")
	guests := mia.dialWith("").next().Presence.SecretNames
	check.Equal(t, "a guest's names", slices.Contains(guests, "signing.key") && !slices.Contains(guests, "tls.pem"), true)
}
