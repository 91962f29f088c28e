package chat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/zyre"
)

// sendTimeout bounds how long a typed line may wait for room in the queue of a slow peer.
const sendTimeout = 3 * time.Second

// sendContext returns the context for sending one line. Piped lines wait as long as the
// peer stays, because a script is easily faster than a link.
func (c *chat) sendContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, piped := c.screen.(*plainScreen); piped {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, sendTimeout)
}

const chatHelp = `/w NAME TEXT   whisper; "Ann Lee" in quotes, or an ID's first digits
/join GROUP    join a group and make it the current one
/leave [GROUP] leave a group, the current one by default
/peers         who is here
/file PATH     send a file to the group, to those who chat with --inbox
/quit          leave; Ctrl-C does the same
//TEXT         send TEXT with a slash before it`

func (c *chat) welcome() {
	if c.out.JSON {
		c.out.Ready(c.node)
		_ = c.out.Flush()
	}
	c.note("You are %s, in %s. /help lists the commands.",
		c.screen.palette().Name(cli.NameWithID(c.node.Name(), c.node.ID())), cli.GroupList(cli.TalkGroups(c.node.Groups())))
	if c.open {
		c.note("%s", cli.OpenMesh)
	}
	c.setGroup(c.group)
}

func (c *chat) setGroup(group string) {
	c.group = group
	delete(c.unread, group)
	c.screen.prompt(c.screen.palette().Strong(cli.Escape(group)) + "> ")
}

// runLine executes a line of the user. It returns false when the user wants to leave.
func (c *chat) runLine(ctx context.Context, line string) bool {
	clear(c.whispersFrom) // a user who writes has read them
	visible := strings.TrimLeftFunc(line, isInvisible)
	if visible == "" {
		return true
	}
	command, ok := cutSlash(visible)
	if !ok {
		c.sendText(ctx, line)
		return true
	}
	if said, ok := cutSlash(command); ok {
		c.sendText(ctx, "/"+said)
		return true
	}
	word, rest := "/"+command, ""
	if i := strings.IndexFunc(word, unicode.IsSpace); i > 0 {
		word, rest = word[:i], strings.TrimSpace(word[i:])
	}
	switch strings.ToLower(word) {
	case "/quit", "/q", "/exit":
		return false
	case "/help", "/h", "/?":
		c.note("%s", chatHelp)
	case "/w", "/whisper", "/msg":
		c.whisper(ctx, rest)
	case "/join", "/j":
		c.join(rest)
	case "/leave":
		c.leave(rest)
	case "/peers", "/who":
		c.peers()
	case "/file":
		c.file(ctx, rest)
	default:
		c.notSent("%s is not a command; /help lists them. To send it as text, write /%s", cli.Escape(word), cli.Escape(word))
	}
	return true
}

// isInvisible reports whether r shows nothing, such as a blank, a byte-order mark or a
// zero-width space. With one in front of it, a command such as /w must not go to the
// whole group.
func isInvisible(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }

// cutSlash removes a slash, or the wide slash of East Asian keyboards, from the start of
// s, and reports whether there was one.
func cutSlash(s string) (rest string, ok bool) {
	if rest, ok = strings.CutPrefix(s, "/"); !ok {
		rest, ok = strings.CutPrefix(s, "／")
	}
	return rest, ok
}

// notSent tells the user that a message was not sent, and counts it.
func (c *chat) notSent(format string, args ...any) {
	c.unsent++
	c.note(format, args...)
}

func (c *chat) sendText(ctx context.Context, text string) {
	if c.group == "" {
		c.notSent("You are in no group. /join one, or whisper with /w.")
		return
	}
	if len(c.node.PeersByGroup(c.group)) == 0 {
		c.notSent("Nobody else is in %s, so it was not sent.", cli.Escape(c.group))
		return
	}
	ctx, cancel := c.sendContext(ctx)
	defer cancel()
	if err := c.node.Shout(ctx, c.group, []byte(text)); err != nil {
		c.notSent("Not sent: %s", cli.Escape(err.Error()))
		return
	}
	c.echo("", text)
}

// echo shows the user's own message on screens where the typed line does not stay.
func (c *chat) echo(to, text string) {
	if _, ok := c.screen.(sideScreen); ok {
		c.screen.print(c.screen.palette().Strong(cli.Escape(c.node.Name())) + to + ": " + cli.Escape(text))
	}
}

func (c *chat) whisper(ctx context.Context, rest string) {
	name, text, err := nameAndText(rest)
	if err != nil {
		c.notSent("%v", err)
		return
	}
	peers, err := cli.FindReaders(c.node, name)
	if err != nil {
		c.notSent("Not sent: %v", err)
		return
	}
	ctx, cancel := c.sendContext(ctx)
	defer cancel()
	for _, peer := range peers {
		if err := cli.WhisperTo(ctx, c.node, peer, []byte(text)); err != nil {
			c.notSent("Not sent: %s", cli.Escape(err.Error()))
			continue
		}
		c.echo(" to "+c.label(peer.Name, peer.ID), text)
	}
}

var errWhisperForm = errors.New(`write /w NAME TEXT, or /w "ANN LEE" TEXT for a name with blanks`)

// nameAndText takes a name, in quotes or without blanks, off the start of s.
func nameAndText(s string) (name, text string, err error) {
	if quoted, ok := strings.CutPrefix(s, `"`); ok {
		name, text, ok = strings.Cut(quoted, `"`)
		if !ok {
			return "", "", fmt.Errorf("the quote after /w is not closed; %w", errWhisperForm)
		}
	} else {
		name, text, _ = strings.Cut(s, " ")
	}
	text = strings.TrimSpace(text)
	if name == "" || text == "" {
		return "", "", errWhisperForm
	}
	return name, text, nil
}

func (c *chat) join(group string) {
	if group == "" {
		c.note("Which group? /join GROUP")
		return
	}
	group = cli.FindGroup(c.node, group)
	if err := c.node.Join(group); err != nil {
		c.note("Not joined: %s", cli.Escape(err.Error()))
		return
	}
	c.setGroup(group)
	members := c.node.PeersByGroup(group)
	for _, p := range members {
		if v := c.present[p.ID]; v != nil && !slices.Contains(v.groups, group) {
			v.groups = append(v.groups, group)
		}
	}
	c.note("You are in %s now, with %s.", cli.Escape(group), c.countOf(members))
}

func (c *chat) countOf(members []zyre.Peer) string {
	if len(members) == 0 {
		return "nobody yet"
	}
	names := make([]string, len(members))
	for i, p := range members {
		names[i] = c.label(p.Name, p.ID)
	}
	return strings.Join(names, ", ")
}

func (c *chat) leave(group string) {
	own := c.node.Groups()
	if group == "" {
		group = c.group
	} else if i := slices.IndexFunc(own, func(g string) bool { return cli.SameName(g, group) }); !slices.Contains(own, group) && i >= 0 {
		group = own[i]
	}
	if !c.hasGroup(group) {
		c.note("You are not in %s.", cli.Cell(cli.Escape(group)))
		return
	}
	if err := c.node.Leave(group); err != nil {
		c.note("Not left: %s", cli.Escape(err.Error()))
		return
	}
	for _, v := range c.present {
		v.forget(group)
	}
	current := c.group
	if group == current {
		current = ""
		if rest := cli.TalkGroups(c.node.Groups()); len(rest) > 0 {
			current = rest[0]
		}
	}
	c.setGroup(current)
	c.note("You left %s. What you type goes to %s.", cli.Escape(group), groupOrNone(current))
}

func groupOrNone(group string) string {
	if group == "" {
		return "nobody"
	}
	return cli.Escape(group)
}

func (c *chat) peers() {
	peers := c.node.Peers()
	if len(peers) == 0 {
		c.note("Nobody else is here.")
		return
	}
	for _, p := range peers {
		groups := "in no group"
		if talks := cli.TalkGroups(p.Groups); len(talks) > 0 {
			groups = "in " + cli.GroupList(talks)
		}
		state := ""
		if p.State != zyre.Ready {
			state = ", " + cli.StateWord(p.State)
		}
		c.note("%s %s, %s%s", c.screen.palette().Name(cli.Escape(p.Name)), cli.ShortID(p.ID), groups, state)
	}
}
