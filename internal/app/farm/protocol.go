// Package farm spreads jobs over the nodes that offer a service.
//
// [Run] is the caller: it makes one call for each line of its input. Any instance of the service
// can take such a call. A [Worker] can do more, and says so in its answer to $ping: it tells how
// many jobs it takes, sends both streams of a job, and may run it in a copy of the caller's tree.
// docs/protocols/farm.md describes the messages.
package farm

import (
	"strings"
	"time"
)

// The endpoints that a Worker adds to its service.
const (
	jobEndpoint   = ".zyre-job"
	treeEndpoint  = ".zyre-tree"
	filesEndpoint = ".zyre-files"
)

// IsForTrees reports whether an endpoint, with the name of its service, only prepares jobs.
func IsForTrees(name string) bool {
	return strings.HasSuffix(name, treeEndpoint) || strings.HasSuffix(name, filesEndpoint)
}

// The metadata of a Worker.
const (
	slotsKey     = "zyre-jobs"      // how many jobs it runs at once
	workspaceKey = "zyre-workspace" // "1" if it takes trees
)

// The lines of requests.
const (
	jobLine     = "x-job"     // the number of the job
	runLine     = "x-run"     // a random word that names a tree at one worker
	originLine  = "x-origin"  // the host and folder of the tree, escaped as the path of a URL
	timeoutLine = "x-timeout" // milliseconds that the job may run
)

// The first byte of each piece of an answer says what follows.
const (
	stdoutMark = 'o'
	stderrMark = 'e'
	endMark    = 'x' // an ending, as JSON
	wantedMark = 'w' // a tree.Wanted
	readyMark  = 'r' // nothing
)

// The codes of failures.
const (
	codeNoEndpoint = 404 // the worker is ending, or is another program by now
	codeNoRun      = 410 // the worker no longer holds the tree; the job has not begun
	codeStopped    = 502 // the job was stopped, because the worker ends; it matches service.ErrInDoubt
	codeFailed     = 500 // the job has failed; its ending came before
)

// An ending is the last piece of a job that has run.
type ending struct {
	Exit   int   `json:"exit"` // noExit if the command has not ended by itself
	Millis int64 `json:"ms"`
}

// noExit is the exit code of a job without one.
const noExit = -1

const (
	// maxSlots bounds the jobs of one run that are under way.
	maxSlots = 4096
	// turnTime is how long a call waits at a worker for one of the jobs of other callers to end.
	turnTime = time.Second
)
