//go:build long && linux

package networks

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// fileSize is above the 4 MiB from which receivers fetch a file in pieces.
const fileSize = 5 << 20

// A pair is two hosts that must be able to work together. Every check runs one node on each, and
// starts that of b first, because a may name it with --peer.
type pair struct {
	*lab
	a, b *host
}

// checkEverything checks messages, calls, files and the log in both directions, and the path that
// both nodes report.
func (p pair) checkEverything(path string) {
	a, b := p.connect()
	p.checkSession(a, b, path)
	stop(a.Process, b.Process)
	p.checkFile(p.a, p.b)
	p.checkFile(p.b, p.a)
	p.checkLog(p.a, p.b)
	p.checkLog(p.b, p.a)
}

// connect starts a node on each host, and waits until they see each other.
func (p pair) connect() (a, b *pipeNode) {
	b = p.b.startPipe()
	a = p.a.startPipe()
	a.awaitEvent(fields{"type": "ENTER", "name": b.name})
	b.awaitEvent(fields{"type": "ENTER", "name": a.name})
	a.request("serve", fields{"service": "on-" + a.name})
	b.request("serve", fields{"service": "on-" + b.name})
	return a, b
}

func (p pair) checkSession(a, b *pipeNode, path string) {
	for _, nodes := range [][2]*pipeNode{{a, b}, {b, a}} {
		from, to := nodes[0], nodes[1]
		p.checkWhisper(from, to)
		p.checkCall(from, to)
		p.checkPath(from, to, path)
	}
}

func (p pair) checkWhisper(from, to *pipeNode) {
	text := rand.Text()
	from.request("whisper", fields{"peer": to.name, "text": text})
	to.awaitEvent(fields{"type": "WHISPER", "name": from.name, "frames": []string{text}})
}

func (p pair) checkCall(from, to *pipeNode) {
	id := from.send("call", fields{"service": "on-" + to.name, "text": "question", "wait": waitTimeout.Seconds()})
	call := to.await("a call", func(m rpcMessage) bool { return m.Method == "call" })
	to.write(rpcMessage{ID: call.ID, Result: fields{"text": fmt.Sprint("answer to ", call.Params["text"])}})
	if got := from.result(id)["text"]; got != "answer to question" {
		p.Fatalf("the call from %s to %s returns %q", from.name, to.name, got)
	}
}

// checkPath polls, because a session may begin on a worse path and then move.
func (p pair) checkPath(from, to *pipeNode, want string) {
	p.poll(waitTimeout, func() error {
		if got := from.peer(to.name)["path"]; got != want {
			return fmt.Errorf("%s reports the path %v to %s, want %s", from.name, got, to.name, want)
		}
		return nil
	})
}

// startBoth starts one command on each host, and returns them in the order of the arguments.
func (p pair) startBoth(from *host, fromArgs []string, to *host, toArgs []string) (sender, receiver *hosttest.Process) {
	if from == p.b {
		sender = from.startReady(fromArgs...)
		return sender, to.startReady(toArgs...)
	}
	receiver = to.startReady(toArgs...)
	return from.startReady(fromArgs...), receiver
}

// A transfer is a file transfer in progress.
type transfer struct {
	publisher, receiver *hosttest.Process
	data                []byte
	target              string // the path at the receiver
}

func (p pair) startTransfer(from, to *host) transfer {
	name := "from-" + from.name
	t := transfer{data: make([]byte, fileSize), target: filepath.Join(to.home, "inbox", name)}
	rand.Read(t.data)
	p.must(os.WriteFile(filepath.Join(from.home, name), t.data, 0o600))
	t.publisher, t.receiver = p.startBoth(from, []string{"publish", name, "--wait", waitTimeout.String()}, to, []string{"receive", "inbox"})
	return t
}

func (p pair) finishTransfer(t transfer) {
	t.publisher.Finish()
	t.receiver.Expect(fields{"type": "DELIVERED"})
	stop(t.receiver)
	got, err := os.ReadFile(t.target)
	p.must(err)
	if !bytes.Equal(got, t.data) {
		p.Fatalf("%s differs from the published file", t.target)
	}
}

func (p pair) checkFile(from, to *host) { p.finishTransfer(p.startTransfer(from, to)) }

func (p pair) checkLog(from, to *host) {
	text := rand.Text()
	writer, collector := p.startBoth(
		from, []string{"log", "write", text, "--require-store=false", "--wait", waitTimeout.String()},
		to, []string{"log", "tail", "--history", "--event", "text"})
	writer.Finish()
	collector.Expect(fields{"type": "LOG", "name": from.name, "text": text})
	stop(collector)
}
