//go:build interop

package interop

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

// startZMTP2 starts a node that speaks ZMTP 2.0. It takes the same commands as the zyre.js
// program.
func startZMTP2(t *testing.T, where host) *zyreJS {
	t.Helper()
	needHosts(t)
	z := &zyreJS{program: startProgram(t, where, "zmtp2", "/usr/bin/python3", "node.py")}
	return z.start(options{"name": "older", "host": where.addr(), "broadcast": "10.99.0.255"})
}

func TestZMTP2NodeIsAPeer(t *testing.T) {
	for _, where := range []host{here, there} {
		t.Run("on "+where.String(), func(t *testing.T) {
			z := startZMTP2(t, where)
			us := startOurs(t, zyre.Config{Groups: []string{"CHAT"}})
			ctx := within(t, stepTimeout)
			met(ctx, us, z)
			converse(t, us, z, pattern(100_000))
			z.kill()
			us.await(ctx, zyre.Exit, z.id)
		})
	}
}

// converse sends a whisper and a shout in each direction.
func converse(t *testing.T, us *ours, z *zyreJS, content []byte) {
	t.Helper()
	ctx := within(t, stepTimeout)
	z.do("join", "group", "CHAT")
	us.await(ctx, zyre.Join, z.id, inGroup("CHAT"))
	us.whisper(ctx, z.id, content)
	z.await(ctx, "whisper", sees(us), hears(content))
	if err := us.Shout(ctx, "CHAT", []byte("to all")); err != nil {
		t.Fatal(err)
	}
	z.await(ctx, "shout", sees(us), of("CHAT"), hears([]byte("to all")))
	z.do("whisper", "peer", us.jsID(), "content", content)
	us.await(ctx, zyre.Whisper, z.id, saying(content))
	z.do("shout", "group", "CHAT", "content", []byte("from me"))
	us.await(ctx, zyre.Shout, z.id, inGroup("CHAT"), saying([]byte("from me")))
}

// startCZMQ starts a node that uses CZMQ's sockets and beacons.
func startCZMQ(t *testing.T, where host) *zyreJS {
	t.Helper()
	needHosts(t)
	node := compile(t, "czmq/node.c", "-lczmq", "-lzmq")
	return (&zyreJS{program: startProgram(t, where, ".", node, iface, where.addr())}).start(nil)
}

// Our node and three other implementations form one mesh, in which all nodes talk to each
// other.
func TestMeshOfFourImplementations(t *testing.T) {
	others := []*zyreJS{loadZyreJS(t, here).start(nil), startZMTP2(t, there), startCZMQ(t, there)}
	us := startOurs(t, zyre.Config{Groups: []string{"CHAT"}})
	ctx := within(t, stepTimeout)
	for _, z := range others {
		met(ctx, us, z)
		converse(t, us, z, []byte("between us"))
	}
	for _, from := range others {
		for _, to := range others {
			if from == to {
				continue
			}
			from.await(ctx, "connect", id(to.id))
			text := []byte("from " + from.peer)
			from.do("whisper", "peer", strings.ToLower(to.peer), "content", text) // zyre.js writes IDs in lower case
			to.await(ctx, "whisper", id(from.id), hears(text))
		}
	}
}
