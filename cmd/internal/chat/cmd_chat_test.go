package chat

import (
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestChatBetweenTwoUsers(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	alice := clitest.StartChat(t, port, "alice")
	bob := clitest.StartChat(t, port, "bob")
	alice.Want("* bob is here, in CHAT\n")
	bob.Want("* alice is here, in CHAT\n")

	alice.Type("hello 日本")
	bob.Want("alice: hello 日本\n")
	bob.Type("//not a command\r")
	alice.Want("bob: /not a command\n")
	bob.Type("/w alice psst  psst")
	alice.Want("bob whispers: psst  psst\n")

	bob.Type("/join TEA")
	bob.Want("* You are in TEA now, with nobody yet.\n")
	bob.Type("anybody?")
	bob.Want("* Nobody else is in TEA, so the message was not sent.\n")
	bob.Type("/w alice come to TEA")
	alice.Want("bob whispers: come to TEA\n") // alice is connected to bob
	alice.Type("/join TEA")
	alice.Want("* You are in TEA now, with bob.\n")
	bob.Want("* alice joined TEA\n")
	alice.Type("/join CHAT")
	alice.Want("* You are in CHAT now, with bob.\n")
	alice.Type("dinner")
	bob.Want("alice in CHAT: dinner\n") // bob's current group is TEA
	alice.Type("/leave TEA")
	bob.Want("* alice left TEA\n")
	alice.Want("* You left TEA. Your messages now go to CHAT.\n")

	bob.Type("/quit")
	if code := bob.Exit(); code != cli.ExitOK {
		t.Errorf("/quit: exit code %d", code)
	}
	alice.Want("* bob said goodbye\n")
	if code := alice.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
}

func TestChatCommandsPrintUsage(t *testing.T) {
	c := clitest.StartChat(t, clitest.Port(t), "alice")
	for _, tt := range []struct{ line, says string }{
		{"/help", "* /w NAME TEXT   whisper; "},
		{"/file", "* Which file? /file PATH"},
		{"/file no\x1bne.txt", `* Not sent: `},
		{"/file " + t.TempDir(), "contains no files"},
		{"/peers", "* Nobody else is here."},
		{"/w", "* use /w NAME TEXT"},
		{"/w bob", "* use /w NAME TEXT"},
		{`/w "Ann Lee`, "quote after /w is not closed"},
		{"/w carol hello", `no user is named "carol"; no peer is here`},
		{"/join", "* Which room? /join ROOM"},
		{"/join " + strings.Repeat("g", 256), "* Cannot join: "},
		{"for the boss", "* You are not in any room."},
		{"/join CHAT", "* You are in CHAT now"},
		{"/get", "* Nobody has offered you a file."},
		{"/get 7", "* No file has the number or name “7”."},
		{"/send bob", "* use /send NAME PATH"},
		{"/search", "* Search for what?"},
		{"/nick ✓ann", "* Cannot change your name: "},
		{"/link", "* This chat has no page for guests."},
		{"/kick Mia", "is not the name or ID of one of your guests"},
		{"/leave NOWHERE", "* You are not in NOWHERE."},
		{"/da\x1bnce", `* /da\x1bnce is not a command; /help lists them.`},
		{"/leave", "* You left CHAT. Join a room with /join to send messages."},
		{"hello", "* You are not in any room. Use /join to enter one, or"},
		{"/file chat.go", "* You are not in any room. Use /join to enter one.\n"},
		{"/leave", "* You are not in -."},
	} {
		c.Type(tt.line)
		c.Want(tt.says)
	}
	_ = c.Keys.Close()
	if code := c.Exit(); code != cli.ExitFailure || !strings.Contains(c.Stderr.String(), "lines that were not sent: ") {
		t.Errorf("end of input: exit code %d, stderr %q", code, c.Stderr)
	}
}

// A line that looks like a command is never sent to the group.
func TestWhispersStayPrivate(t *testing.T) {
	port := clitest.Port(t)
	ann, _ := clitest.StartListen(t, port, "ann", "--group", "CHAT")
	c := clitest.StartChat(t, port, "alice")
	c.Want("* ann is here, in CHAT\n")
	for i, form := range []string{"/w ann %", " /w ann %", "\t/w ann %", "\ufeff/w ann %", "\u00a0/w\tann %", "\u200b/W ann %", "／w ann %", "/whisper \"ann\" %"} {
		secret := "secret" + strconv.Itoa(i)
		c.Type(strings.Replace(form, "%", secret, 1))
		ann.Want(`{"type":"WHISPER","peer":"`)
		ann.Want(`"frames":["` + secret + `"]`)
	}
	for _, line := range []string{" / w ann secret", "/wann secret", " /ann secret"} {
		c.Type(line)
	}
	c.Want("* /ann is not a command")
	c.Type(" //w is said")
	ann.Want(`"frames":["/w is said"]`)
	c.Type("  indented")
	ann.Want(`"frames":["  indented"]`)
	for _, ev := range clitest.Events(t, ann.Stdout.String()) {
		if ev.Type == "SHOUT" && strings.Contains((*ev.Frames)[0], "secret") {
			t.Errorf("%q was sent to the group", *ev.Frames)
		}
	}
}

func TestPipedChatFailsWithoutPeers(t *testing.T) {
	code, stdout, stderr := clitest.Execute(t, "x\n", clitest.OnLoopback(clitest.Port(t), "chat", "--wait", "50ms")...)
	if code != cli.ExitFailure || !strings.Contains(stdout, "Nobody else is in CHAT") || !strings.Contains(stderr, "lines that were not sent: ") {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
}

// A command that only sends a message reports it as sent, and a chat does not announce the
// command's node.
func TestChatDoesNotAnnounceCommands(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	c := clitest.StartChat(t, port, "alice")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", "alice", "hello", "--name", "door", "--json")...)
	if code != cli.ExitOK || !strings.Contains(stdout, `{"type":"SENT","peer":"`) || !strings.Contains(stdout, `"name":"alice"}`) {
		t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	c.Want("door whispers: hello\n")
	clitest.StartListen(t, port, "next", "--group", "CHAT")
	c.Want("* next is here, in CHAT\n")
	if s := c.Stdout.String(); strings.Contains(s, "door is here") || strings.Contains(s, "door said goodbye") {
		t.Errorf("announced: %s", s)
	}
}

func TestChatDistinguishesPeersWithTheSameName(t *testing.T) {
	port := clitest.Port(t)
	_, one := clitest.StartListen(t, port, "Ann Lee", "--group", "CHAT")
	c := clitest.StartChat(t, port, "alice")
	c.Want("* Ann Lee is here, in CHAT\n")
	two, twoID := clitest.StartListen(t, port, "Ann Lee")
	c.Want("* Ann Lee " + twoID[:6] + " is here, not in your rooms\n")
	c.Type(`/w "Ann Lee" hello`)
	c.Want(`"Ann Lee" matches 2 peers: use one of their IDs:`)
	c.Want(one)
	c.Type("/w " + twoID[:8] + " hello you")
	two.Want(`"frames":["hello you"]`)
	c.Type("/peers")
	c.Want("* Ann Lee " + one[:6] + ", in CHAT\n")
	c.Want("* Ann Lee " + twoID[:6] + ", not in any room\n")
}

func TestChatEscapesTextFromPeers(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	c := clitest.StartChat(t, port, "alice")
	code, _, stderr := clitest.Execute(t, "\x1b]0;owned\a\n", clitest.OnLoopback(port, "whisper", "alice", "-", "--name", "ev\x1b[2Jil", "--group", "CH\nAT")...)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %q", code, stderr)
	}
	c.Want(`ev\x1b[2Jil whispers: \x1b]0;owned\a` + "\n")
	if strings.Contains(c.Stdout.String(), "\x1b") {
		t.Errorf("an escape reached the output: %q", c.Stdout)
	}
}

// A message may be megabytes long, so a chat shows only its beginning.
func TestChatTruncatesLongMessages(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	c := clitest.StartChat(t, port, "alice")
	const maxSaid = 4096
	long := strings.Repeat("é", maxSaid)
	if code, _, stderr := clitest.Execute(t, long, clitest.OnLoopback(port, "whisper", "alice", "-", "--name", "bob")...); code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %q", code, stderr)
	}
	c.Want("bob whispers: " + long[:maxSaid] + "… (8192 bytes)\n")
}

func TestPipedChatWaitsForAPeer(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	l, _ := clitest.StartListen(t, port, "ear", "--group", "WORK")
	code, stdout, stderr := clitest.Execute(t, "one\ntwo", clitest.OnLoopback(port, "chat", "--name", "pipe", "--group", "WORK")...)
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	l.Want(`"name":"pipe","group":"WORK","frames":["one"]`)
	l.Want(`"name":"pipe","group":"WORK","frames":["two"]`)
}

func TestChatAsJSON(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, id := clitest.StartListen(t, port, "ear", "--group", "CHAT")
	code, stdout, stderr := clitest.Execute(t, "hello\n/peers\n", clitest.OnLoopback(port, "chat", "--json", "--name", "pipe")...)
	if code != cli.ExitOK || !strings.Contains(stderr, "ear "+id[:6]+", in CHAT") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	all := clitest.Events(t, stdout)
	if all[0].Type != "READY" || all[1].Type != "ENTER" || all[2].Type != "JOIN" {
		t.Errorf("stdout\n%s", stdout)
	}
}
