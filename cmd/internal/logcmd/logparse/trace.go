package logparse

import (
	"regexp"
	"slices"
	"strings"
)

// A traceState is the part of a stack trace that a record ends with.
type traceState int

const (
	outsideTrace  traceState = iota
	inMessage                // the message of an exception or a panic, which may have several lines
	inPython                 // Python's frames, which the exception follows
	inGo                     // the frames of a goroutine
	afterTrace               // the frames of Java, .NET, Node.js or Rust, or Python's exception
	inNodeSource             // the location and the line of code with which Node.js begins to report a crash
	beforeMessage            // the part of a crash report that is always followed by a message
	inJVMReport              // the JVM's report of its own crash
)

// A relation is how a line relates to the record before it.
type relation int

const (
	unrelated relation = iota
	opens              // it starts a stack trace, which belongs to a record that was just written
	continues          // it is part of the record
	undecided          // it is part of the record if a stack frame follows
)

const (
	rustHeader     = "stack backtrace:"
	phpHeader      = "Stack trace:"
	laravelHeader  = "[stacktrace]"
	nativeHeader   = "----- Native stack trace -----" // follows a fatal error of Node.js
	innerException = "---> "                          // precedes the cause of an exception of .NET
)

var (
	javaException   = pattern(`^([a-z]\w*\.)+[\w$]*(Exception|Error|Throwable)(:|$)`)
	dotNETException = pattern(`^([A-Z]\w*\.)+[\w+]*Exception(\x60\d\S*)?( \((0x[\dA-F]+|\d+(, 0x[\dA-F]+)?)\))?(:|$)`)
	javaFrame       = pattern(`^\s+at \S`)
	goroutineHeader = pattern(`^(goroutine \d+ .*\]( \{.*\})?|\[originating from goroutine \d+\]|runtime stack):$`)
	goLocation      = pattern(`^\t.*\.(go|s):\d+`)
	nodeLocation    = pattern(`^(node:|file:|/|[A-Z]:\\|\[eval|\[stdin|<anonymous)[^:]*(:/[^:]*)?:\d+$`)
	phpFrame        = pattern(`^#\d+ (\{main\}|\[internal function\]: |.*\(\d+\): )`)
	rubyFrame       = pattern("^\\S+:\\d+:in [`'][^']*'$")
	nodeVersion     = pattern(`^Node\.js v[\d.]+$`)
	// monologError matches the start of an error of Laravel, whose message may have several lines.
	monologError = pattern(`^\[[^\]]+\] [\w-]+\.(ERROR|CRITICAL|ALERT|EMERGENCY): `)
	// qualifiedName matches a Java class with a message, or a Go function as zap prints it.
	qualifiedName = pattern(`^[a-z][\w/-]*\.[^\s:]+(: |$)`)
	// bareException matches an exception of .NET whose class is in no namespace.
	bareException = pattern(`^[A-Z][\w+]*Exception: `)
)

// sequels matches the lines without indentation that continue a record only in one state.
var sequels = map[traceState]func() *regexp.Regexp{
	inMessage:   pattern(`^(Stack trace:|"\}|FROM)$`), // PHP, Laravel, and Node.js with --abort-on-uncaught-exception
	inPython:    pattern(`^[A-Za-z_][\w.<>]*[a-z]\w*(: |:?$)`),
	inJVMReport: pattern(`^#`),
	inGo: pattern(`^(panic|\S+\.\S+)\(.*\)$|^(created by |\.\.\.|exit status |non-Go function)` +
		`|^\w+ +0x[\da-f]+$|^-----$`), // the registers of each thread
	afterTrace: pattern(`^(\}|Thrown at:|----- JavaScript stack trace -----|Node\.js report completed)$` +
		`|^(Emitted 'error' event|Writing Node\.js report |\d+: 0x)` +
		`|^(\d+: )?(\S+( \[as \w+\])? \()?(\S+\.[cm]?[jt]s|node:\S+):\d+:\d+\)?$`), // a frame of an abort
}

// markers start the lines without indentation that continue a record in any state.
var markers = []string{
	"Caused by: ", nativeHeader, laravelHeader, "[previous exception] ",
	"Python runtime state: ", "Extension modules: ",
	"--- End of stack trace from previous location", "--- End of inner exception stack trace", innerException + "(Inner Exception #", // .NET
}

// relationOf returns the relation of a line to a record in state s. The line is empty if it has only a header.
func (s traceState) relationOf(line string) relation {
	switch {
	case line == "", isIndented(line), hasAnyPrefix(line, markers...), isPythonChain(line), isPythonDump(line):
		return continues
	case isRubyFrame(line), isPHPFrame(line), s == beforeMessage, s.showsNodeCrash(line), s != outsideTrace && isRustNote(line):
		return continues
	case sequels[s] != nil && sequels[s]().MatchString(line):
		return continues
	case isGoroutineHeader(line):
		if s == inMessage || s == inGo {
			return continues
		}
		return opens
	case s == afterTrace, isCrash(line), strings.HasPrefix(line, "Exception in thread "), isNodeLocation(line):
		return unrelated
	case isPythonHeader(line), isException(line):
		return opens
	case s == inNodeSource, firstWordHas(line, '.') && qualifiedName().MatchString(line):
		return undecided
	case strings.Contains(line, "Exception: ") && bareException().MatchString(line):
		return undecided
	case s == inMessage:
		if level, _ := plainLevel(line); level == noLevel {
			return undecided
		}
	}
	return unrelated
}

// after returns the state of a record after line is added to it.
func (s traceState) after(line string) traceState {
	switch {
	case line == "":
		return s
	case strings.HasPrefix(line, `  File "`):
		return inPython
	case s == inPython && isIndented(line):
		return inPython
	case s == inPython, isIndented(line) && javaFrame().MatchString(line), isRustNote(line), isNodeTrailer(line), line == nativeHeader:
		return afterTrace
	case s == inMessage && line == "FROM":
		return afterTrace
	case isPythonChain(line):
		return outsideTrace
	case isGoroutineHeader(line), isIndented(line) && goLocation().MatchString(line):
		return inGo
	case line == monoCrash, strings.HasPrefix(line, jvmStartFailure):
		return beforeMessage
	case s.showsNodeCrash(line), slices.Contains(goSignals, line), strings.HasSuffix(line, ":") && rustCrash().MatchString(line):
		return beforeMessage
	case s == outsideTrace && isNodeLocation(line):
		return inNodeSource
	case strings.HasPrefix(line, jvmCrash):
		return inJVMReport
	case s == beforeMessage, isCrash(line), strings.HasPrefix(line, "Caused by: "), isException(line):
		return inMessage
	case strings.HasPrefix(strings.TrimLeft(line, " "), innerException), line == laravelHeader, isMonologError(line):
		return inMessage
	}
	return s
}

func isIndented(line string) bool { return hasAnyPrefix(line, " ", "\t") }

// quotes reports whether an indented line is text that a stack trace quotes, such as the code "DEBUG = True".
func (s traceState) quotes(line string) bool {
	switch {
	case s == inNodeSource, s == inPython && strings.HasPrefix(line, "    "):
		return true
	case s == inMessage && strings.HasPrefix(line, "\t"): // a further line of the message of Go's panic
		return true
	}
	return strings.HasPrefix(strings.TrimLeft(line, " "), "| ") // Python's ExceptionGroup
}

// isException reports whether line begins with the qualified class of an exception of Java or .NET.
func isException(line string) bool {
	name, _, _ := strings.Cut(line, " ")
	name, _, _ = strings.Cut(name, ":")
	isCandidate := strings.Contains(name, "Exception") || strings.HasSuffix(name, "Error") || strings.HasSuffix(name, "Throwable")
	return isCandidate && (javaException().MatchString(line) || dotNETException().MatchString(line))
}

func isPHPFrame(line string) bool {
	return strings.HasPrefix(line, "#") && phpFrame().MatchString(line)
}

// isRubyFrame recognizes the frames that Ruby's Logger prints. Those of a crash are indented.
func isRubyFrame(line string) bool {
	return strings.HasSuffix(line, "'") && rubyFrame().MatchString(line)
}

func isMonologError(line string) bool {
	return strings.HasPrefix(line, "[2") && monologError().MatchString(line)
}

func isGoroutineHeader(line string) bool {
	return strings.HasSuffix(line, ":") && goroutineHeader().MatchString(line)
}

func isRustNote(line string) bool {
	return hasAnyPrefix(line, rustHeader, "note: run with `RUST_BACKTRACE", "note: Some details are omitted")
}

func isNodeLocation(line string) bool {
	hasNumber := strings.HasSuffix(strings.TrimRight(line, "0123456789"), ":")
	return hasNumber && nodeLocation().MatchString(line)
}

func isNodeTrailer(line string) bool {
	if strings.HasPrefix(line, "Node.js v") {
		return nodeVersion().MatchString(line)
	}
	return strings.HasPrefix(line, "(Use `node --trace-uncaught")
}

// showsNodeCrash reports whether line is one that Node.js prints only for an uncaught exception: the carets under
// the code, or the trailer.
func (s traceState) showsNodeCrash(line string) bool {
	if s == inNodeSource {
		return strings.HasSuffix(line, "^") && strings.Trim(line, " \t^") == ""
	}
	return s != outsideTrace && isNodeTrailer(line)
}

func isPythonHeader(line string) bool {
	return hasAnyPrefix(line, "Traceback (most recent call last):", "Stack (most recent call last):")
}

// isPythonDump recognizes the headers of the stacks that follow a fatal error, or that faulthandler prints.
func isPythonDump(line string) bool { return strings.HasSuffix(line, " (most recent call first):") }

func isPythonChain(line string) bool {
	return hasAnyPrefix(line, "During handling of the above exception, ", "The above exception was the direct cause ")
}

// isConfirmedBy reports whether line shows that the undecided lines before it are part of a stack trace.
func (s traceState) isConfirmedBy(line string) bool {
	switch {
	case s.showsNodeCrash(line):
		return true
	case isIndented(line):
		return javaFrame().MatchString(line) || goLocation().MatchString(line)
	case s == inMessage && (isPythonDump(line) || hasAnyPrefix(line, phpHeader, laravelHeader, "Caused by: ")):
		return true
	}
	return isGoroutineHeader(line) || isRustNote(line)
}
