package logparse

import "strings"

// A header is what Docker Compose, kubectl, a container runtime or syslog puts before a program's line.
type header struct {
	message string // the program's line, which is the whole line if it has no header
	source  string // identifies the container or the process, and the priority

	stamped       string // the line from where its first timestamp would be
	isRuntimeTime bool   // that timestamp is from Docker or CRI
}

// rfc5424Header matches what follows the priority and the version. Its group is the host, the program and a process
// ID, unless there is none. rsyslog puts two spaces before the message.
var rfc5424Header = pattern(`^\S+ (?:\S+ \S+ -|(\S+ \S+ \S+)) \S+ (?:-|(?:\[(?:\\.|[^\\\]])*\])+)(?:  ?\x{FEFF}?|$)`)

// headerOf finds the header of a line without color codes.
func headerOf(line string) (h header) {
	h.source, h.message = cutContainerName(line)
	priority, rest := cutPriority(h.message)
	h.stamped = rest
	source := ""
	if priority != "" && strings.HasPrefix(rest, "1 ") {
		h.stamped = rest[len("1 "):]
		if match := rfc5424Header().FindStringSubmatch(h.stamped); match != nil {
			source = match[1]
			rest = h.stamped[len(match[0]):]
		}
	} else if layout := layoutOf(rest, []string{isoLayout, syslogLayout}); layout != "" {
		var fractionAndZone string
		fractionAndZone, rest, _ = strings.Cut(rest[len(layout):], " ")
		switch {
		case strings.Trim(fractionAndZone, "0123456789.,:+-Z") != "": // A tab or a bar separates the program's columns.
			return h
		case hasAnyPrefix(rest, "stdout F", "stderr F", "stdout P", "stderr P"): // CRI
			source = rest[:len("stdout")]
			rest = strings.TrimPrefix(rest[len("stdout F"):], " ")
			h.isRuntimeTime = true
		case fractionLength(fractionAndZone) == len(".123456789"): // --timestamps of Docker and kubectl
			source, rest = cutContainerName(rest) // Swarm puts the name after the time.
			source += "runtime"
			h.isRuntimeTime = true
		case mayBeStructured(rest):
			h.isRuntimeTime = layout == isoLayout
		default:
			source, rest = cutSyslogTag(rest)
		}
	}
	// A header that identifies no source may well be the start of the program's own plain text.
	if source != "" || mayBeStructured(rest) {
		h.source += priority + source
		h.message = rest
	}
	return h
}

// cutContainerName cuts "web-1  | " or "[pod/web-0/app] " from line.
func cutContainerName(line string) (name, rest string) {
	name, rest, _ = strings.Cut(line, " ")
	if strings.HasPrefix(name, "[pod/") {
		return name, rest
	}
	bar, rest, _ := strings.Cut(strings.TrimLeft(rest, " "), " ")
	if bar != "|" || name == "" || !isLetter(name[0]) || namedLevel(name) != noLevel {
		return "", line
	}
	return name, rest
}

// cutPriority cuts syslog's "<30>" from line, and returns the digits.
func cutPriority(line string) (priority, rest string) {
	if inner, ok := strings.CutPrefix(line, "<"); ok {
		if priority, rest, _ = strings.Cut(inner, ">"); syslogLevel(priority) != noLevel {
			return priority, rest
		}
	}
	return "", line
}

// cutSyslogTag cuts "host program[7]: " from text. The host is optional, and BusyBox follows it with "daemon.info".
// Without a process ID, source is empty: the lines may be from many processes.
func cutSyslogTag(text string) (source, rest string) {
	rest = text
	for i := range 3 {
		var word string
		word, rest, _ = strings.Cut(rest, " ")
		name, isTag := strings.CutSuffix(word, ":")
		switch {
		case bracketedLevel(name) != noLevel, i > 0 && !isTag && !strings.Contains(name, "."):
			return "", text
		case isTag && strings.HasSuffix(name, "]"):
			return strings.TrimSpace(text[:len(text)-len(rest)]), rest
		case isTag:
			return "", rest
		}
	}
	return "", text
}

func mayBeStructured(text string) bool {
	return strings.HasPrefix(text, "{") || firstWordHas(text, '=')
}
