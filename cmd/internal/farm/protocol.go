package farm

import (
	"encoding/json"
	"strings"
	"time"
)

// The endpoints that a Worker adds to its service.
const (
	jobEndpoint   = ".zyre-job"
	treeEndpoint  = ".zyre-tree"
	filesEndpoint = ".zyre-files"
	endEndpoint   = ".zyre-end"
)

// IsTreeEndpoint reports whether a full endpoint name belongs to the tree transfer. Calls to these
// endpoints are not jobs, so statistics leave them out.
func IsTreeEndpoint(name string) bool {
	return strings.HasSuffix(name, treeEndpoint) || strings.HasSuffix(name, filesEndpoint) || strings.HasSuffix(name, endEndpoint)
}

// The keys of a Worker's $ping metadata.
const (
	slotsKey     = "zyre-jobs"      // how many jobs it runs concurrently
	workspaceKey = "zyre-workspace" // "1" if it accepts trees
	setupKey     = "zyre-setup"     // "1" if it allows Options.Setup and Options.Env

	// Callers of 0.11.0 send no tree and no options to a worker that lacks these.
	optionsKey  = "zyre-options"
	teardownKey = "zyre-teardown"
	orderKey    = "zyre-order"
)

// The request headers, which package service calls lines.
const (
	jobHeader     = "x-job"     // the number of the job
	runHeader     = "x-run"     // a random ID for one run's tree on one worker
	originHeader  = "x-origin"  // the host and directory of the tree, escaped as a URL path
	timeoutHeader = "x-timeout" // the job's time limit in milliseconds
	optionsHeader = "x-options" // the size of the encoded Options that precede the job's input
	setupHeader   = "x-setup"   // "1" for the tree of a run that has a setup command
	orderHeader   = "x-order"   // the size of the tree.Snapshot.Order that precedes the manifest

	settleHeader    = "x-settle"        // "1" if the caller wants settlingMark for a job that fails
	settleAllHeader = "x-settle-all"    // "1" if it wants that for a job that passes or is killed
	prefixHeader    = "x-settle-prefix" // random text that precedes settlingMark in a plain call, whose other chunks are output
)

// The first byte of each chunk of a response identifies its type. Returned files use two more.
const (
	stdoutMark   = 'o'
	stderrMark   = 'e'
	endMark      = 'x' // an exitInfo as JSON
	settlingMark = 's' // an exitInfo: the command has ended and its slot is free, but the verdict follows later
	wantedMark   = 'w' // a tree.Wanted
	readyMark    = 'r' // no payload: the tree is ready
	noticeMark   = 'n' // a message about the run, for the user
)

// The status codes of failed calls.
const (
	codeBadRequest = 400
	codeNoEndpoint = 404 // the worker is shutting down, or another program has replaced it
	codeNoRun      = 410 // the worker no longer holds the tree; the job did not start
	codeStopped    = 502 // a shutdown has signaled the job; matches service.ErrInDoubt
	codeFailed     = 500 // the job failed; its exitInfo was sent first
)

// An exitInfo is the last chunk of the response to a job that ran, and to the tree of a run with a setup.
type exitInfo struct {
	Exit       int    `json:"exit"` // noExit if the command did not start or was stopped
	Millis     int64  `json:"ms"`
	NotStarted bool   `json:"not_started,omitempty"` // so it is safe to run the job elsewhere
	Error      string `json:"error,omitempty"`       // why a teardown or a settling job has failed
	WasKilled  bool   `json:"killed,omitempty"`      // another program seems to have ended the settling job
}

func (e exitInfo) chunk() []byte {
	text, _ := json.Marshal(e) // Encoding numbers and strings cannot fail.
	return append([]byte{endMark}, text...)
}

// noExit means that a job's exit code is unknown.
const noExit = -1

const (
	// maxSlots limits the concurrent jobs of one run.
	maxSlots = 4096
	// slotWait is how long a call waits for a free slot before the worker rejects it as busy.
	slotWait = time.Second
)
