package logparse

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	jvmCrash        = "# A fatal error has been detected by the Java Runtime Environment"
	jvmStartFailure = "Error occurred during initialization of "
	// monoCrash is a line of its own in Mono. The .NET Framework continues it with the exception.
	monoCrash = "Unhandled Exception:"
)

var (
	rustCrash = pattern(`^(thread '.*' (\(\d+\) )?(panicked at |has overflowed its stack)|memory allocation of \d+ bytes failed$)`)
	rubyCrash = pattern("^\\S+:\\d+:in [`'][^']*': ")
	nodeAbort = pattern(`^Uncaught \w*Error\b`)
	// phpCrash matches a fatal error as PHP prints it, and as its error log and web servers repeat it.
	phpCrash  = pattern(`(^|^PHP |PHP message: PHP |\] PHP )(Fatal error: |Parse error: syntax error|Parse error:  )`)
	goSignals = []string{
		"SIGABRT: abort", "SIGBUS: bus error", "SIGFPE: floating-point exception", "SIGILL: illegal instruction",
		"SIGQUIT: quit", "SIGSEGV: segmentation violation", "SIGSYS: bad system call", "SIGTRAP: trace trap",
	}
	crashPrefixes = []string{
		"panic: ", "fatal error: ", // Go
		"fatal runtime error: ", // Rust
		`Exception in thread "`, jvmCrash, jvmStartFailure, "Terminating due to java.lang.", "Aborting due to java.lang.",
		"Fatal Python error: ",
		"terminate called ", "libc++abi: terminating", // C++
		"Unhandled exception. ", "Fatal error. System.", monoCrash, // .NET
	}
	// certainFrame is stricter than the patterns that join lines, which also accept prose such as "  at 10:00".
	certainFrame = pattern(`^\s+at [^\s(]+\.[^\s(]+\(.*\)` + // Java and .NET
		`|^\s+at .*[a-z\]>]:\d+:\d+\)?( \{)?$` + // Node.js and Rust
		`|^[\s|]+File ".*", line \d` + // Python
		`|^\t.*\.(go|s):\d+( \+0x|$)`)
)

// isCrash reports whether line begins a runtime's own report, which no log call precedes.
func isCrash(line string) bool {
	mentionsPHPError := strings.Contains(line, "Fatal error: ") || strings.Contains(line, "Parse error: ")
	switch {
	case hasAnyPrefix(line, "thread '", "memory allocation of "):
		return rustCrash().MatchString(line)
	case strings.HasPrefix(line, "Uncaught ") && nodeAbort().MatchString(line):
		return true
	case strings.Contains(line, ":in ") && rubyCrash().MatchString(line):
		return true
	case mentionsPHPError && phpCrash().MatchString(line[:min(len(line), maxPrefix)]):
		return true
	}
	return slices.Contains(goSignals, line) || hasAnyPrefix(line, crashPrefixes...)
}

// isTrace reports whether line can only be part of a stack trace.
func isTrace(line string) bool {
	if isIndented(line) {
		return certainFrame().MatchString(line)
	}
	return isPythonHeader(line) || isGoroutineHeader(line) || line == rustHeader || isRubyFrame(line) || isPHPFrame(line)
}

// minLevel returns the least severe level that a record in state s may have after line is added to it.
func (s traceState) minLevel(line string) zrelog.Level {
	switch {
	case isCrash(line), s.showsNodeCrash(line), line == nativeHeader:
		return zrelog.Error
	case isTrace(line):
		return zrelog.Warning
	}
	return noLevel
}

// embeddedLevel is like minLevel for a text or an attribute's value that may contain a whole stack trace.
func embeddedLevel(value any) (level zrelog.Level) {
	switch value := value.(type) {
	case string:
		if !strings.Contains(value, "\n") {
			return noLevel
		}
		state := outsideTrace
		for line := range strings.Lines(usertext.WithoutEscapes(value)) {
			line = strings.TrimRight(line, " \r\n")
			level = moreSevere(level, state.minLevel(line))
			state = state.after(line)
		}
	case []any:
		for _, inner := range value {
			level = moreSevere(level, embeddedLevel(inner))
		}
	case map[string]any:
		for _, inner := range value {
			level = moreSevere(level, embeddedLevel(inner))
		}
	}
	return level
}
