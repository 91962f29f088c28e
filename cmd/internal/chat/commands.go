package chat

import (
	"context"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// chatHelp is the output of /help. It fits beside the side column of an 80×24 window.
const chatHelp = `/w NAME TEXT   whisper; queued if they are offline
               NAME can be "Ann Lee" or an ID
/with A,B TEXT talk in private with up to 20 people
/note TEXT     write to yourself; also /notefile PATH…
/delete [WORD] delete your latest message, or a match
/cancel NAME   cancel all that is queued for someone
/join ROOM     join or switch rooms; also /leave [ROOM]
/peers         list people; /forget NAME removes one
/nick NAME     change your name
/search WORDS  search your rooms and whispers
/file PATH…    offer files or directories to the room
/send WHO PATH offer them to one person
/get [WHICH]   save the latest, or 3, 3-7, NAME or all
/files [WHICH] list what /get would save
/link [new]    show or replace the link for guests
/kick GUEST    remove a guest; also /deletefrom GUEST
/quit, //TEXT  leave; send text that starts with a slash
✓ann, ~ann, »  authenticated, unverified, relayed
Tab completes, Alt+Enter adds a line, PgUp scrolls.`

// runLine executes a line that the user entered. It returns false when the user wants to leave.
func (c *Session) runLine(ctx context.Context, in ui.Input) bool {
	visible := strings.TrimLeftFunc(in.Line, ui.IsInvisible)
	if visible == "" {
		return true
	}
	c.hasInput = true
	command, isCommand := cutSlash(visible)
	if !isCommand || in.IsText {
		c.say(ctx, in.Line)
		return true
	}
	if said, ok := cutSlash(command); ok {
		c.say(ctx, "/"+said)
		return true
	}
	if !c.isPiped {
		c.markRead()
	}
	return c.runCommand(ctx, "/"+command)
}

// runCommand is like runLine for a line that starts with a slash.
func (c *Session) runCommand(ctx context.Context, line string) bool {
	word, rest := cutWord(line)
	switch strings.ToLower(word) {
	case "/quit", "/q", "/exit":
		return false
	case "/help", "/h", "/?":
		c.display.List(strings.Split(chatHelp, "\n"))
	case "/w", "/whisper", "/msg":
		c.withPeople(ctx, firstName(rest), func() { c.whisper(ctx, rest) })
	case "/with":
		names, _, _ := cutNames(rest)
		c.withPeople(ctx, names, func() { c.with(ctx, rest) })
	case "/note":
		c.noteToSelf(ctx, rest)
	case "/notefile":
		c.noteFile(ctx, rest)
	case "/delete":
		c.deleteLatest(ctx, c.seat.Self(), rest)
	case "/deletefrom":
		c.deleteFrom(ctx, rest)
	case "/cancel":
		c.cancelQueue(ctx, rest)
	case "/forget":
		c.forget(rest)
	case "/join", "/j":
		c.join(rest)
	case "/leave":
		c.leave(rest)
	case "/peers", "/who":
		c.peers()
	case "/nick":
		c.nick(rest)
	case "/search":
		c.afterDiscovery(ctx, func() { c.search(rest) })
	case "/file":
		c.file(ctx, rest)
	case "/send":
		c.withPeople(ctx, firstName(rest), func() { c.send(ctx, rest) })
	case "/get":
		c.afterDiscovery(ctx, func() { c.get(ctx, rest) })
	case "/files":
		c.afterDiscovery(ctx, func() { c.listFiles(rest) })
	case "/link":
		c.link(rest)
	case "/kick":
		c.kick(rest)
	default:
		c.notSent("%s is not a command; /help lists them. To send it as text, write /%s", console.Escape(word), console.Escape(word))
	}
	return true
}

// cutWord splits s into its first word and the rest.
func cutWord(s string) (word, rest string) {
	if i := strings.IndexFunc(s, unicode.IsSpace); i >= 0 {
		return s[:i], strings.TrimSpace(s[i:])
	}
	return s, ""
}

// unquoted returns a name without the quotes that /w needs around it.
func unquoted(name string) string { return strings.Trim(name, `"`) }

// cutSlash removes a slash, or the wide slash of East Asian keyboards, from the start of
// s, and reports whether there was one.
func cutSlash(s string) (rest string, ok bool) {
	if rest, ok = strings.CutPrefix(s, "/"); !ok {
		rest, ok = strings.CutPrefix(s, "／")
	}
	return rest, ok
}

// maxFound is how many results /search shows at a time.
const maxFound = 50

// A search is a /search that has further results.
type search struct {
	words  string
	oldest talk.Message // the last result that was shown
	count  int          // the results that were shown
}

// search shows the latest messages with some words. Without words, it continues the previous search.
func (c *Session) search(words string) {
	s := c.openSearch
	if words != "" {
		s = search{words: words}
	}
	if s.words == "" {
		c.note("Search for what? /search WORDS")
		return
	}
	found, hasOlder := c.style.Reader.Search(s.words, s.oldest, maxFound)
	c.display.Found(found)
	s.count += len(found)
	if !hasOlder {
		c.openSearch = search{}
		c.note("Found %s with “%s”.", console.Count(s.count, "message"), console.Escape(s.words))
		return
	}
	s.oldest = talk.Message{Time: found[0].Time, Order: found[0].Order, ID: found[0].ID}
	c.openSearch = s
	c.note("These are the latest %d messages with “%s”. Enter /search without words to see older ones.", s.count, console.Escape(s.words))
}
