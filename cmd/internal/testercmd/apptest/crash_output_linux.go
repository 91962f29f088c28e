package apptest

import "regexp"

var (
	// crashLine matches what the sanitizers print when a process crashes, and what a shell prints about
	// such a child.
	crashLine = regexp.MustCompile(`^==\d+== ?ERROR: \w+Sanitizer|` +
		`(^|: +\d+ )(Segmentation fault|Aborted|Bus error|Illegal instruction|Floating point exception)($|  | ?\(core dumped\))`)
	// nodeCrashLine matches the last line of what Node.js prints about an uncaught exception.
	nodeCrashLine = regexp.MustCompile(`^Node\.js v[\d.]+$`)
	// pythonEntryLine matches the outermost frame of a Python process. The traceback of a handled
	// exception omits it, because it starts at the function that caught the exception.
	pythonEntryLine = regexp.MustCompile(`^[ |]*File .*, in (\x1b\[\d+m)?(<module>|_bootstrap)(\x1b|$)`)
	// goPanicLine matches the message of a Go panic. Programs also log such lines.
	goPanicLine = regexp.MustCompile(`^(panic|fatal error): `)
	// goroutineLine matches the start of a Go stack trace.
	goroutineLine = regexp.MustCompile(`^goroutine \d+ .*\[.*\]:$`)
)

// A crashOutput collects the signs of a crash in the output of a command.
type crashOutput struct {
	crash          string // describes the first sign that is conclusive without an exit code, or ""
	uncaughtPython bool   // a traceback reached the top of a Python program
	goTrace        bool   // there was a Go panic message or stack trace, possibly of a recovered panic

	panicLine  string // the latest match of goPanicLine
	afterBlank bool   // the previous line was empty
}

func (o *crashOutput) add(line []byte) {
	switch {
	case o.crash != "":
	case crashLine.Match(line):
		o.crash = `printed "` + lineText(line) + `"`
	case nodeCrashLine.Match(line):
		o.crash = "printed an uncaught Node.js exception"
	case pythonEntryLine.Match(line):
		o.uncaughtPython = true
	case goPanicLine.Match(line):
		o.goTrace = true
		o.panicLine = lineText(line)
	case goroutineLine.Match(line):
		o.goTrace = true
		if o.panicLine != "" && o.afterBlank { // This is the runtime's layout.
			o.crash = `printed "` + o.panicLine + `"`
		}
	}
	o.afterBlank = len(line) == 0
}
