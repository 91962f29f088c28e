package apptest

import (
	"bytes"
	"regexp"
)

var (
	// crashLine matches what the sanitizers print when a process crashes, and what a shell prints about
	// such a child.
	crashLine = regexp.MustCompile(`^==\d+== ?ERROR: \w+Sanitizer|` +
		`(^|: +\d+ )(Segmentation fault|Aborted|Bus error|Illegal instruction|Floating point exception)($|  | ?\(core dumped\))`)
	// threadCrashLine matches what Java and Rust print about an uncaught exception or a panic. Outside
	// the main thread, as in a shutdown hook, neither changes the exit code. Unfinished output may precede it.
	threadCrashLine = regexp.MustCompile(`Exception in thread ".*" [\pL_$][\pL\d_$.]*(:|$)|thread '.*' (\(\d+\) )?panicked at `)
	// pythonThreadLine matches the line before the traceback of an uncaught exception in a Python thread
	// or exit handler, which does not change the exit code either.
	pythonThreadLine = regexp.MustCompile(`^(Exception in thread .*|Exception ignored in atexit callback.*|Error in atexit\._run_exitfuncs):`)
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

	panicLine         string // the latest match of goPanicLine
	afterBlank        bool   // the previous line was empty
	afterPythonThread bool   // the previous line matched pythonThreadLine
}

func (o *crashOutput) add(line []byte) {
	switch {
	case o.crash != "":
	case crashLine.Match(line) || threadCrashLine.Match(line):
		o.crash = `printed "` + lineText(line) + `"`
	case nodeCrashLine.Match(line):
		o.crash = "printed an uncaught Node.js exception"
	case o.afterPythonThread && bytes.Contains(line, []byte("Traceback (most recent call last):")):
		o.crash = "printed an uncaught Python exception"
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
	o.afterPythonThread = pythonThreadLine.Match(line)
}
