package logparse

import "strings"

// A traceState is the part of a stack trace that a record ends with.
type traceState int

const (
	outsideTrace traceState = iota
	inMessage               // the message of an exception or a panic, which may have several lines
	inPython                // Python's frames, which the exception follows
	inGo                    // the frames of a goroutine
	afterTrace              // Java's frames, or Python's exception
)

// A relation is how a line relates to the record before it.
type relation int

const (
	unrelated relation = iota
	opens              // it starts a stack trace, which belongs to a record that was just written
	continues          // it is part of the record
	undecided          // it is part of the record if a stack frame follows
)

var (
	javaException   = pattern(`^([a-z]\w*\.)+[\w$]*(Exception|Error|Throwable)(:|$)`)
	javaFrame       = pattern(`^\s+at \S`)
	pythonException = pattern(`^[A-Za-z_][\w.<>]*[a-z]\w*(: |:?$)`)
	goroutineHeader = pattern(`^(goroutine \d+ .*\]|runtime stack):$`)
	goCall          = pattern(`^(panic|\S+\.\S+)\(.*\)$`)
	goLocation      = pattern(`^\t.*\.(go|s):\d+`)
	// qualifiedName matches a Java class with a message, or a Go function as zap prints it.
	qualifiedName = pattern(`^[a-z][\w/-]*\.[^\s:]+(: |$)`)
)

// relationOf returns the relation of a line to a record in state s.
func (s traceState) relationOf(line string) relation {
	switch {
	case isIndented(line), isPythonChain(line), strings.HasPrefix(line, "Caused by: "):
		return continues
	case s == inPython && pythonException().MatchString(line):
		return continues
	case s == inGo && (goCall().MatchString(line) || hasAnyPrefix(line, "created by ", "...", "exit status ")):
		return continues
	case goroutineHeader().MatchString(line):
		if s == inMessage || s == inGo {
			return continues
		}
		return opens
	case s == afterTrace, isCrash(line):
		return unrelated
	case hasAnyPrefix(line, "Traceback (most recent call last):", "Stack (most recent call last):"), javaException().MatchString(line):
		return opens
	case s == inMessage && plainLevel(line) == noLevel, qualifiedName().MatchString(line):
		return undecided
	}
	return unrelated
}

// after returns the state of a record after line is added to it.
func (s traceState) after(line string) traceState {
	switch {
	case strings.HasPrefix(line, `  File "`):
		return inPython
	case s == inPython && isIndented(line):
		return inPython
	case s == inPython, javaFrame().MatchString(line):
		return afterTrace
	case isPythonChain(line):
		return outsideTrace
	case goroutineHeader().MatchString(line), goLocation().MatchString(line):
		return inGo
	case isCrash(line), strings.HasPrefix(line, "Caused by: "), javaException().MatchString(line):
		return inMessage
	}
	return s
}

// isIndented reports whether line starts with white space, other than that of a level that is padded to five letters.
func isIndented(line string) bool {
	return hasAnyPrefix(line, " ", "\t") && !hasAnyPrefix(line, " INFO ", " WARN ")
}

// isCrash reports whether line is a runtime's own report, which no log call precedes.
func isCrash(line string) bool {
	return hasAnyPrefix(line, "panic: ", "fatal error: ", "Exception in thread ")
}

func isPythonChain(line string) bool {
	return hasAnyPrefix(line, "During handling of the above exception, ", "The above exception was the direct cause ")
}

// isFrame reports whether line shows that the undecided lines before it are part of a stack trace.
func isFrame(line string) bool {
	return javaFrame().MatchString(line) || goLocation().MatchString(line) || goroutineHeader().MatchString(line)
}
