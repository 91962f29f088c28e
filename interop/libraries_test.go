//go:build interop

package interop

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// libraryName is the name of every libraryNode.
const libraryName = "third-party"

// A libraryNode is a process with a node of C Zyre, pyre or their stand-in. All accept the same
// commands, and name their events as ZRE does: ENTER, JOIN, WHISPER and so on.
type libraryNode struct {
	*program
	id    zyre.ID
	pause time.Duration // that its application takes for each event; set it before start
}

// libraries start the process of each kind of libraryNode, but not yet its node. C Zyre and pyre are
// skipped if they are not installed, even in CI. The stand-in needs only libzmq, so it always runs.
var libraries = []struct {
	name string
	load func(*testing.T) *libraryNode
}{
	{"libzmq", loadStandIn},
	{"C", loadCZyre},
	{"pyre", loadPyre},
}

// withEachLibrary runs a test with each library, on the other host. The node has not been started.
func withEachLibrary(t *testing.T, test func(t *testing.T, peer *libraryNode)) {
	for _, library := range libraries {
		t.Run(library.name, func(t *testing.T) { test(t, library.load(t)) })
	}
}

// skipWithout skips a test whose peer is not installed. The summary of .ci/run lists it with this reason.
func skipWithout(t *testing.T, peer string) {
	t.Helper()
	t.Skip("needs the missing peer " + peer)
}

// libzyreFlags returns the compiler flags for libzyre and CZMQ, or skips the test.
func libzyreFlags(t *testing.T) []string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "pkg-config", "--cflags", "--libs", "libzyre", "libczmq").Output()
	if err != nil {
		t.Logf("pkg-config libzyre libczmq: %v", err)
		skipWithout(t, "C Zyre")
	}
	return strings.Fields(string(out))
}

// loadCZyre starts the process, but not yet the node.
func loadCZyre(t *testing.T) *libraryNode {
	t.Helper()
	flags := libzyreFlags(t)
	needHosts(t)
	peer := compile(t, "libzyre/peer.c", append(flags, "-pthread")...)
	return &libraryNode{program: startProgram(t, there, ".", peer, iface, libraryName)}
}

// loadDraftCZyre is like loadCZyre, but skips the test if the library lacks the draft API.
func loadDraftCZyre(t *testing.T) *libraryNode {
	t.Helper()
	if !strings.Contains(strings.Join(libzyreFlags(t), " "), "-DZYRE_BUILD_DRAFT_API") {
		skipWithout(t, "C Zyre with its draft API")
	}
	return loadCZyre(t)
}

// loadPyre starts the process, but not yet the node.
func loadPyre(t *testing.T) *libraryNode {
	t.Helper()
	// Unrelated packages are also called pyre, so look for the class.
	if err := exec.CommandContext(t.Context(), "python3", "-c", "from pyre import Pyre").Run(); err != nil {
		t.Logf("python3 cannot import pyre: %v", err)
		skipWithout(t, "pyre")
	}
	needHosts(t)
	return &libraryNode{program: startProgram(t, there, ".", "python3", "-B", "pyrepeer/peer.py", "pyre", iface, libraryName)}
}

// loadStandIn starts the process, but not yet the node. It uses the Python that has Debian's libzmq.
func loadStandIn(t *testing.T) *libraryNode {
	t.Helper()
	needHosts(t)
	return &libraryNode{program: startProgram(t, there, ".", "/usr/bin/python3", "-B", "pyrepeer/peer.py", "standin", iface, libraryName)}
}

// start starts the node.
func (n *libraryNode) start(ctx context.Context) {
	n.t.Helper()
	n.do("start", "pause_ms", strconv.FormatInt(n.pause.Milliseconds(), 10))
	id, err := zyre.ParseID(n.await(ctx, "started").Peer)
	check.NoError(n.t, err)
	n.id = id
}

// meet waits until both nodes have reported ENTER, and returns both events.
func (n *libraryNode) meet(ctx context.Context, us *ours) (zyre.Event, programEvent) {
	n.t.Helper()
	ours, _ := us.await(ctx, zyre.Enter, n.id)
	return ours, n.await(ctx, "ENTER", sees(us))
}

// whispersBothWays sends the frames in each direction, and waits until they have arrived intact.
func (n *libraryNode) whispersBothWays(ctx context.Context, us *ours, frames ...[]byte) {
	n.t.Helper()
	us.whisper(ctx, n.id, frames...)
	n.await(ctx, "WHISPER", sees(us), hasFrames(frames))
	n.do("whisper", "peer", us.ID().String(), "frames", hexFrames(frames))
	us.await(ctx, zyre.Whisper, n.id, saying(frames...))
}

// shoutsBothWays is like whispersBothWays. Each node must know that the other is in the group.
func (n *libraryNode) shoutsBothWays(ctx context.Context, us *ours, group string, frames ...[]byte) {
	n.t.Helper()
	check.NoError(n.t, us.Shout(ctx, group, frames...))
	n.await(ctx, "SHOUT", sees(us), of(group), hasFrames(frames))
	n.do("shout", "group", group, "frames", hexFrames(frames))
	us.await(ctx, zyre.Shout, n.id, inGroup(group), saying(frames...))
}

// hexFrames encodes frames for a command, in a form that C can parse without a JSON library.
func hexFrames(frames [][]byte) string {
	var text []byte
	for _, frame := range frames {
		text = fmt.Appendf(text, "%x,", frame)
	}
	return string(text)
}

// hasFrames matches events with exactly these frames.
func hasFrames(frames [][]byte) func(*programEvent) bool {
	return func(e *programEvent) bool { return slices.EqualFunc(e.Frames, frames, content.is) }
}
