package chat

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// commands are what Tab completes after a slash.
var commands = []string{
	"/w ", "/with ", "/note ", "/notefile ", "/delete ", "/deletefrom ", "/cancel ", "/forget ",
	"/join ", "/leave ", "/peers", "/nick ", "/search ", "/file ", "/send ", "/get ", "/files", "/link", "/kick ", "/help", "/quit",
}

// complete completes a command, its name or room argument, or a name after @. It runs on the screen's
// goroutine, so it must only use what is safe for concurrent use.
func (c *Session) complete(line string) string {
	command, stem, hasArgument := strings.Cut(line, " ")
	switch {
	case !hasArgument && strings.HasPrefix(line, "/"):
		return commonCompletion(commands, line)
	case command == "/file", command == "/notefile", command == "/send" && hasReceiver(stem):
		return command + " " + completePath(stem)
	case command == "/get" || command == "/files":
		return command + " " + commonCompletion(c.offerNames(), stem)
	case slices.Contains([]string{"/w", "/whisper", "/msg", "/send", "/kick", "/forget", "/cancel", "/deletefrom"}, command) && !strings.Contains(stem, " @"):
		return command + " " + completeName(c.names(), stem)
	case command == "/with" && !strings.Contains(stem, " @"):
		last := strings.TrimLeft(stem[strings.LastIndexByte(stem, ',')+1:], " ")
		return strings.TrimSuffix(line, last) + completeName(c.names(), last)
	case command == "/join":
		return command + " " + commonCompletion(append(c.talk.Rooms(), console.TalkGroups(c.node.PeerGroups())...), stem)
	case command == "/leave":
		return command + " " + commonCompletion(c.talk.Rooms(), stem)
	}
	if before, name, ok := strings.CutLast(line, "@"); ok {
		return before + "@" + completeMention(c.names(), name)
	}
	return line
}

// completeMention completes a name after @, or "all" if no name fits. Like a mention, it ignores case.
func completeMention(names []string, stem string) string {
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(strings.ToLower(name), strings.ToLower(stem)) })
	if len(names) == 0 {
		return commonCompletion([]string{"all"}, stem)
	}
	if common := commonCompletion(names, ""); len(common) >= len(stem) {
		return common
	}
	return commonCompletion(names, stem)
}

// hasReceiver reports whether the arguments of /send continue after the name.
func hasReceiver(arguments string) bool {
	_, _, err := nameAndRest("/send", "PATH", arguments)
	return err == nil
}

// offerNames returns the arguments that Tab completes for /get.
func (c *Session) offerNames() []string {
	names := []string{"all"}
	for _, m := range c.offers() {
		names = append(names, m.File.Name)
	}
	return names
}

// completePath completes the last path in the arguments of a command. It tries the longest ending first,
// because a path may contain spaces.
func completePath(arguments string) string {
	for start := 0; ; {
		typed := strings.TrimLeft(arguments[start:], `"'`)
		dir, stem := filepath.Split(strings.ReplaceAll(typed, `\ `, " "))
		if rest, ok := completeEntry(console.ExpandHome(cmp.Or(dir, ".")), stem); ok {
			isQuoted := len(typed) < len(arguments[start:])
			if !isQuoted && filepath.Separator == '/' {
				rest = strings.ReplaceAll(rest, " ", `\ `)
			}
			return arguments + rest
		}
		space := strings.IndexByte(arguments[start:], ' ')
		if space < 0 {
			return arguments
		}
		start += space + 1
	}
}

// completeEntry returns what all the names in dir that start with stem have in common after it.
func completeEntry(dir, stem string) (rest string, ok bool) {
	entries, _ := os.ReadDir(dir) // a directory that cannot be read has no completions
	var names []string
	for _, entry := range entries {
		name := entry.Name()
		isHidden := stem == "" && strings.HasPrefix(name, ".")
		if isHidden || !strings.HasPrefix(name, stem) {
			continue
		}
		if entry.IsDir() {
			name += string(filepath.Separator)
		}
		names = append(names, name)
	}
	return strings.TrimPrefix(commonCompletion(names, stem), stem), len(names) > 0
}

func (c *Session) names() (names []string) {
	for _, p := range c.seat.People() {
		names = append(names, p.Name)
	}
	return names
}

// completeName completes a name for /w, and adds quotes if the name needs them.
func completeName(names []string, stem string) string {
	typed, quoted := strings.CutPrefix(stem, `"`)
	name := commonCompletion(names, typed)
	longer := func(other string) bool { return other != name && strings.HasPrefix(other, name) }
	switch {
	case slices.Contains(names, name) && !slices.ContainsFunc(names, longer):
		return quotedName(name) + " "
	case name == typed:
		return stem // no name starts with it, or they differ from here on
	case quoted || quotedName(name) != name:
		return `"` + name
	}
	return name
}

// quotedName returns a name in the form that /w reads.
func quotedName(name string) string {
	if strings.ContainsAny(name, ` ,"`) {
		return `"` + name + `"`
	}
	return name
}

// commonCompletion returns the longest common prefix of the choices that start with stem, or stem if none
// does. It skips choices with control characters.
func commonCompletion(choices []string, stem string) string {
	best, found := stem, false
	for _, c := range choices {
		if !strings.HasPrefix(c, stem) || console.Escape(c) != c {
			continue
		}
		if !found {
			best = c
			found = true
			continue
		}
		best = commonPrefix(best, c)
	}
	return best
}

func commonPrefix(a, b string) string {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	for n > 0 && n < len(a) && !utf8.RuneStart(a[n]) {
		n--
	}
	return a[:n]
}
