package meshcmd

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestListenPrintsEvents(t *testing.T) {
	port := clitest.Port(t)
	l, id := clitest.StartListen(t, port, "ear", "--group", "CHAT")
	other, otherID := clitest.StartListen(t, port, "mouth", "--header", "X-ROLE=speaker", "--group", "CHAT")
	l.Want(`"headers":{"X-ROLE":"speaker"},"endpoint":"tcp://127.0.0.1:`)
	l.Want(`{"type":"JOIN","peer":"` + otherID + `","name":"mouth","group":"CHAT"}`)
	other.Want(`"name":"ear","headers":{},"endpoint":"tcp://127.0.0.1:`)
	if code := other.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
	l.Want(`{"type":"EXIT","peer":"` + otherID + `","name":"mouth","reason":"goodbye"}`)
	if code := l.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
	all := clitest.Events(t, l.Stdout.String())
	if first := all[0]; first.Type != "READY" || first.Name != "ear" ||
		!strings.HasPrefix(l.Stdout.String(), `{"type":"READY","peer":"`+id+`","name":"ear","endpoint":"tcp://127.0.0.1:`) {
		t.Errorf("the first line is %+v", first)
	}
	if last := all[len(all)-1]; last.Type != "STOP" || last.Peer != id {
		t.Errorf("the last line is %+v, want STOP of this node", last)
	}
}

// Without a network, a command is still ready, and its first line has the same fields.
func TestReadyWithoutANetwork(t *testing.T) {
	code, stdout, stderr := clitest.Execute(t, "", "listen", "--json", "--name", "hermit", "--interface", "nosuch0",
		"--port", clitest.Port(t), "--for", "50ms")
	if code != cli.ExitOK || !strings.Contains(stdout, `"name":"hermit","endpoint":""}`) {
		t.Errorf("exit code %d, stdout %q", code, stdout)
	}
	if !strings.Contains(stderr, "no interface") {
		t.Errorf("stderr does not say what is missing: %q", stderr)
	}
}

func TestListenStopConditions(t *testing.T) {
	port := clitest.Port(t)
	_, _ = clitest.StartListen(t, port, "other", "--group", "A", "--group", "B")
	code, stdout, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "listen", "--json", "--count", "2")...)
	if n := strings.Count(stdout, "\n"); code != cli.ExitOK || n != 3 {
		t.Errorf("--count 2: exit code %d, want READY and 2 events, got\n%s", code, stdout)
	}
	began := time.Now()
	code, stdout, _ = clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "listen", "--for", "100ms")...)
	if took := time.Since(began); code != cli.ExitOK || took < 100*time.Millisecond || !strings.Contains(stdout, " STOP ") {
		t.Errorf("--for 100ms: exit code %d after %v, stdout\n%s", code, took, stdout)
	}
}

func TestWhisperByNameAndID(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	l, id := clitest.StartListen(t, port, "bob")
	for i, who := range []string{"bob", id, strings.ToLower(id), id[:8]} {
		text := []string{"one", "two three", "four", "five"}[i]
		code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", who, text)...)
		if code != cli.ExitOK || stdout != "to bob "+id[:6]+"\n" {
			t.Errorf("whisper %s: exit code %d, stdout %q, stderr %q", who, code, stdout, stderr)
		}
		l.Want(`"frames":["` + text + `"]`)
	}
	if code, _, stderr := clitest.Execute(t, "\xff\x00", clitest.OnLoopback(port, "whisper", "bob", "-")...); code != cli.ExitOK {
		t.Errorf("whisper -: exit code %d, stderr %q", code, stderr)
	}
	l.Want(`"frames64":["/wA="]`)
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", "bob", "many", "words", "--name", "me")...); code != cli.ExitOK {
		t.Errorf("whisper of many words: exit code %d, stderr %q", code, stderr)
	}
	l.Want(`"name":"me","frames":["many words"]`)
}

func TestWhisperToAnUnknownPeer(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, _ = clitest.StartListen(t, port, "bob")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", "carol", "x", "--wait", "500ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, `no node is named "carol"; connected peers: bob`) {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}

func TestWhisperToAnAmbiguousName(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, one := clitest.StartListen(t, port, "bob")
	_, two := clitest.StartListen(t, port, "bob")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", "bob", "x")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, one) || !strings.Contains(stderr, two) {
		t.Errorf("exit code %d, want %d and both IDs, stderr %q", code, cli.ExitFailure, stderr)
	}
}

func TestShoutReachesEveryMember(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	a, _ := clitest.StartListen(t, port, "a", "--group", "CHAT")
	b, _ := clitest.StartListen(t, port, "b", "--group", "CHAT")
	out, _ := clitest.StartListen(t, port, "out")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "shout", "CHAT", "hello", "--name", "me", "--json")...)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	for _, l := range []*clitest.Command{a, b} {
		l.Want(`"name":"me","group":"CHAT","frames":["hello"]`)
	}
	out.Want(`"name":"me","reason":"goodbye"`)
	if strings.Contains(out.Stdout.String(), "SHOUT") {
		t.Error("who is not in the group got the shout")
	}
	if all := clitest.Events(t, stdout); all[0].Type != "READY" || len(all) != 1+3+2+2 ||
		strings.Count(stdout, `{"type":"SENT","peer":"`) != 2 || !strings.Contains(stdout, `"name":"a","group":"CHAT"}`) {
		t.Errorf("want READY, 3 ENTER, 2 JOIN and 2 SENT, got\n%s", stdout)
	}
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "shout", "EMPTY", "hello", "--wait", "400ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, `group "EMPTY" has no members`) {
		t.Errorf("empty group: exit code %d, stderr %q", code, stderr)
	}
}

// Composed and decomposed accents (NFC and NFD) must match each other.
func TestShoutMatchesEquivalentGroupNames(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	mac, _ := clitest.StartListen(t, port, "mac", "--group", "Cafe\u0301")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "shout", "Café", "hello")...)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %q", code, stderr)
	}
	mac.Want(`"frames":["hello"]`)
}

func TestPeersTable(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	code, stdout, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "peers", "--wait", "50ms")...)
	if code != cli.ExitOK || stdout != "No peers found within 50ms.\n" {
		t.Errorf("alone: exit code %d, stdout %q", code, stdout)
	}
	_, id := clitest.StartListen(t, port, "Ann\x1bLee", "--group", "A", "--group", "B", "--header", "X-ROLE=cook")
	code, stdout, _ = clitest.Execute(t, "", clitest.OnLoopback(port, "peers", "--wait", "500ms")...)
	lines := strings.Split(stdout, "\n")
	if code != cli.ExitOK || len(lines) != 3 || strings.Join(strings.Fields(lines[0]), " ") != "ID NAME ENDPOINT GROUPS HEADERS STATE RTT PATH" {
		t.Fatalf("exit code %d, stdout %q", code, stdout)
	}
	for _, s := range []string{id[:6], `Ann\x1bLee`, "tcp://127.0.0.1:", "A B", "X-ROLE=cook", "ready"} {
		if !strings.Contains(lines[1], s) {
			t.Errorf("the row lacks %q: %q", s, lines[1])
		}
	}
	_, stdout, _ = clitest.Execute(t, "", clitest.OnLoopback(port, "peers", "--wait", "500ms", "--json")...)
	for _, s := range []string{
		`{"type":"READY"`, `{"type":"PEER","peer":"` + id + `","name":"Ann\u001bLee","headers":{"X-ROLE":"cook"}`,
		`"groups":["A","B"],"state":"ready","rtt_us":`, `"path":"direct"`,
	} {
		if !strings.Contains(stdout, s) {
			t.Errorf("--json lacks %s:\n%s", s, stdout)
		}
	}
}

func TestPingAnswersPing(t *testing.T) {
	port := clitest.Port(t)
	one := clitest.Start(t, nil, clitest.OnLoopback(port, "ping", "--name", "one", "--every", "50ms")...)
	two := clitest.Start(t, nil, clitest.OnLoopback(port, "zpinger", "--name", "two", "--every", "50ms", "--json")...)
	one.Want(" PONG    two ")
	two.Want(`"name":"one","rtt_us":`)
	if code := one.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
	two.Want(`"name":"one","reason":"goodbye"`)
	if code := two.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
	if code, _, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "ping", "--for", "50ms")...); code != cli.ExitOK {
		t.Errorf("--for 50ms: exit code %d", code)
	}
}

func TestPingIsSentToPeersThatDoNotPing(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	l, id := clitest.StartListen(t, port, "ear")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "ping", "--name", "pinger")...)
	l.Want(`"name":"pinger","frames":["Hello, ping `)
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", "pinger", "Hello", "--name", "C zpinger")...)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %q", code, stderr)
	}
	p.Want(`WHISPER C zpinger`)
	p.Want(id[:6])
}

func TestStaticPeersConnectWithoutBeacons(t *testing.T) {
	t.Parallel()
	l := clitest.Start(t, nil, "listen", "--json", "--name", "fixed", "--interface", "lo", "--port", "-1")
	l.Want(`"type":"READY"`)
	endpoint := clitest.Events(t, l.Stdout.String())[0].Endpoint
	code, _, stderr := clitest.Execute(t, "", "whisper", "fixed", "by static peer", "--interface", "lo", "--port", "-1", "--peer", *endpoint)
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	l.Want(`"frames":["by static peer"]`)
}

func TestAFullDiskIsAFailure(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skipf("%s: needs /dev/full", filepath.Base(t.Name()))
	}
	defer func() { _ = full.Close() }()
	stderr := clitest.NewOutput()
	code := clitest.Run(clitest.Context(t), clitest.OnLoopback(clitest.Port(t), "listen", "--for", "100ms"), nil, full, stderr)
	if code != cli.ExitFailure || stderr.String() == "" {
		t.Errorf("exit code %d, stderr %q; want %d", code, stderr, cli.ExitFailure)
	}
}

func TestListenContests(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	a, first := clitest.StartListen(t, port, "a", "--contest", "CHAT")
	b, second := clitest.StartListen(t, port, "b", "--contest", "CHAT")
	leader, name, other := first, "a", b
	if second < first {
		leader, name, other = second, "b", a
	}
	line := func(id, name string) string {
		return `{"type":"LEADER","peer":"` + id + `","name":"` + name + `","group":"CHAT"}`
	}
	a.Want(line(leader, name))
	b.Want(line(leader, name))
	if leads := map[bool]*clitest.Command{true: a, false: b}[leader == first]; leads.Interrupt() != cli.ExitOK {
		t.Error("the leader did not end well")
	}
	if leader == first {
		other.Want(line(second, "b"))
	} else {
		other.Want(line(first, "a"))
	}
	other.Interrupt()
	if code, _, stderr := clitest.Execute(t, "", "listen", "--contest", ""); code != cli.ExitUsage || !strings.Contains(stderr, "--contest") {
		t.Errorf("an empty group is contested: exit code %d, %q", code, stderr)
	}
}

// TestInterruptCancelsReadingStdin interrupts a command that waits for standard input.
func TestInterruptCancelsReadingStdin(t *testing.T) {
	in, keyboard := io.Pipe()
	defer keyboard.Close()
	c := clitest.Start(t, in, clitest.OnLoopback(clitest.Port(t), "whisper", "bob", "-")...)
	if _, err := keyboard.Write([]byte("half a line")); err != nil { // the command reads
		t.Fatal(err)
	}
	if code := c.Interrupt(); code != cli.ExitFailure || !strings.Contains(c.Stderr.String(), "interrupted") {
		t.Errorf("exit code %d, stderr %q", code, c.Stderr)
	}
}

func TestPeersShowsTheCipher(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	clitest.StartListen(t, port, "ann", "--allow", "any")
	want := `"cipher":"` + record.Cipher(record.LocalOffer()[0]).String() + `"`
	peers := clitest.Start(t, nil, clitest.OnLoopback(port, "peers", "--allow", "any", "--wait", "500ms", "--json")...)
	peers.Want(want)
}
