// Command record runs a program and writes an animated SVG that replays its output with the
// measured timing. "make demo-svg" uses it for the recording in the README.
//
// Usage:
//
//	record FILE TITLE PROGRAM [ARGUMENT...]
//
// The program writes to a pipe, so its output must be plain lines of at most 80 columns.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"time"
)

// maxLines limits the size of a recording.
const maxLines = 1000

// line is one line of output, with its time since the program started.
type line struct {
	at   time.Duration
	text string
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 4 {
		log.Fatal("usage: record FILE TITLE PROGRAM [ARGUMENT...]")
	}
	file, title, program := os.Args[1], os.Args[2], os.Args[3]
	lines, err := record(exec.Command(program, os.Args[4:]...))
	if err != nil {
		log.Fatalf("record %s: %v", program, err)
	}
	if err := os.WriteFile(file, render(title, lines), 0o644); err != nil {
		log.Fatal(err)
	}
}

// record runs cmd and returns its standard output. A run that fails is not worth showing, so it
// is an error.
func record(cmd *exec.Cmd) ([]line, error) {
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	start := time.Now()
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	lines, err := readLines(out, start)
	if err != nil {
		_ = cmd.Process.Kill() // otherwise Wait would block on a program that is still writing
	}
	return lines, errors.Join(err, cmd.Wait())
}

// readLines reads r to its end, and notes when each line arrives.
func readLines(r io.Reader, start time.Time) ([]line, error) {
	var lines []line
	scanner := bufio.NewScanner(r)
	for scanner.Scan() {
		if len(lines) == maxLines {
			return nil, fmt.Errorf("output exceeds %d lines", maxLines)
		}
		lines = append(lines, line{at: time.Since(start), text: scanner.Text()})
	}
	return lines, scanner.Err()
}
