package farm

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Verdict is the outcome of a job. Its values appear in job logs and JSON output, and must not
// change.
type Verdict string

// The verdicts.
const (
	OK      Verdict = "ok"
	Failed  Verdict = "failed"
	InDoubt Verdict = "in doubt" // its worker was lost or stopped, and it may have run
	Stopped Verdict = "stopped"  // it was still running when the run was aborted
)

// A Result describes a finished job.
type Result struct {
	*Job
	Verdict Verdict
	Reason  string    // empty if the job passed at its first attempt
	Worker  zyre.Peer // zero if the job was not sent
	Exit    int       // the command's exit code; negative if unknown
	Began   time.Time
	Took    time.Duration
	Output  Output
	Files   []string // the local paths of the returned files

	Tests        *junit.Report // from the files of Config.Reports; nil if there are none
	HasLostFiles bool          // a file could not be returned or read, so Tests may be incomplete

	IsFlaky bool      // the verdict is OK, but only after a retry
	Retried []*Result // the job's other attempts that failed, or are in doubt and have output
}

// A rejection is the reason why a worker did not start a job.
type rejection int

const (
	notRejected      rejection = iota
	rejectedBusy               // it has no free slot
	rejectedGone               // it has left, or no longer holds the tree
	rejectedByRoster           // the roster does not allow the call
)

// An attempt is one call for a job. It ends with either a verdict or a rejection.
type attempt struct {
	Result
	worker   *worker
	caps     capabilities // what the worker supported when the attempt began
	options  Options
	download *returnDownload // nil until the first chunk arrives, and without Options.Return
	live     *lineSplitter   // nil without Config.Live

	end       *exitInfo // nil until it arrives
	rejection rejection
	launch    launch
	hasStdout bool
	err       error

	settle       func()        // reports settlingMark to the dispatcher; nil if the attempt does not expect one
	settlesError bool          // it also expects one for a failure
	settling     chan struct{} // closed when that mark has arrived; set together with settle
	provisional  *exitInfo     // what it has reported; set before settling is closed
}

func newAttempt(job *Job, w *worker, caps capabilities, options Options) *attempt {
	return &attempt{Job: job, Worker: w.peer, Began: time.Now(), Exit: noExit, worker: w, caps: caps, options: options}
}

const reasonLost = "its worker was lost"

// errOutputNotStored fails a job whose output exceeds the limit or the temporary disk space.
var errOutputNotStored = errors.New("the job was stopped because its output cannot be stored")

// run makes the call and classifies its outcome.
func (a *attempt) run(ctx context.Context, m *service.Mesh, cfg *Config) {
	if a.caps.isFarmWorker {
		a.err = a.callWorker(ctx, m, cfg)
	} else {
		a.err = a.callService(ctx, m, cfg)
	}
	a.keepSettlingResult()
	a.live.flush()
	if a.Took == 0 { // The worker did not report a duration.
		a.Took = time.Since(a.Began)
	}
	a.classify(ctx)
	a.finishDownload()
}

// finishDownload fails a job whose files could not be stored, because a passed run promises them.
func (a *attempt) finishDownload() {
	if a.download == nil {
		return
	}
	var err error
	a.Files, err = a.download.Finish()
	if err != nil {
		a.failForFiles("--return: " + err.Error())
	}
}

// failForFiles fails a job that has passed, or adds to the reason of one that has failed.
func (a *attempt) failForFiles(reason string) {
	a.HasLostFiles = true
	switch a.Verdict {
	case OK:
		a.Verdict = Failed
		a.Reason = reason
	case Failed:
		a.Reason += "; " + reason
	}
}

// addOutput stores a chunk of output, and passes it on with Config.Live.
func (a *attempt) addOutput(s Stream, text []byte) error {
	if err := a.Output.Add(s, text); err != nil {
		return fmt.Errorf("%w: %w", errOutputNotStored, err)
	}
	a.live.add(s, text)
	return nil
}

func (a *attempt) callOptions() []service.CallOption {
	opts := append(a.worker.options(), service.Line(jobHeader, strconv.Itoa(a.Number)))
	if a.settle != nil {
		opts = append(opts, service.Line(settleAllHeader, "1"))
	}
	if a.settlesError {
		opts = append(opts, service.Line(settleHeader, "1"))
	}
	return opts
}

// callService sends the job as a plain call, to an instance that has no jobEndpoint.
func (a *attempt) callService(ctx context.Context, m *service.Mesh, cfg *Config) error {
	if cfg.Timeout > 0 {
		// Cancel instead of setting a deadline. A deadline is forwarded to the instance, which would
		// report its expiry as a call in doubt, but a timeout must count as a failure.
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		defer cancel(nil)
		defer time.AfterFunc(cfg.Timeout, func() { cancel(timeoutError(cfg.Timeout)) }).Stop()
	}
	call, cancel := a.withTimeToSettle(ctx)
	defer cancel()
	prefix := rand.Text()
	opts := append(a.callOptions(), service.Line(prefixHeader, prefix))
	for chunk, err := range m.Stream(call, cfg.Service, []byte(a.Input), opts...) {
		if err != nil && call.Err() != nil {
			return context.Cause(ctx)
		}
		if end, isSettling := bytes.CutPrefix(chunk, append([]byte(prefix), settlingMark)); isSettling {
			err = a.handleChunk(settlingMark, end)
		} else if err == nil {
			err = a.addOutput(Stdout, chunk)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// callWorker sends the job to a Worker.
func (a *attempt) callWorker(ctx context.Context, m *service.Mesh, cfg *Config) error {
	ctx, cancel := a.withTimeToSettle(ctx)
	defer cancel()
	opts := a.callOptions()
	if a.caps.runID != "" {
		opts = append(opts, service.Line(runHeader, a.caps.runID))
	}
	if cfg.Timeout > 0 {
		opts = append(opts, service.Line(timeoutHeader, strconv.FormatInt(max(cfg.Timeout.Milliseconds(), 1), 10)))
	}
	body := a.options.encode()
	if len(body) > 0 {
		opts = append(opts, service.Line(optionsHeader, strconv.Itoa(len(body))))
	}
	for chunk, err := range m.Stream(ctx, cfg.Service+jobEndpoint, append(body, a.Input...), opts...) {
		if err == nil && a.download == nil && cfg.Results != nil {
			a.download = cfg.Results.Download(a.Number)
		}
		if err == nil && len(chunk) > 0 {
			err = a.handleChunk(chunk[0], chunk[1:])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// handleChunk processes one chunk of a Worker's response. Unknown types are ignored, so that newer
// workers can add some.
func (a *attempt) handleChunk(mark byte, rest []byte) error {
	switch mark {
	case fileMark, dataMark, privateMark:
		if a.download != nil {
			a.download.Add(mark, rest)
		}
	case stdoutMark, stderrMark:
		a.hasStdout = a.hasStdout || mark == stdoutMark
		return a.addOutput(Stream(mark), rest)
	case settlingMark:
		if err := a.handleChunk(endMark, rest); err != nil {
			return err
		}
		if a.settle != nil && !clock.IsClosed(a.settling) {
			a.provisional = a.end
			close(a.settling)
			a.settle()
		}
	case endMark:
		var end exitInfo
		if err := json.Unmarshal(rest, &end); err != nil {
			return fmt.Errorf("malformed response from the worker: %w", err)
		}
		a.end = &end
		a.Exit = end.Exit
		a.launch = launchOf(end)
		a.Took = time.Duration(max(end.Millis, 0)) * time.Millisecond
	}
	return nil
}

// classify sets the verdict or the rejection from the error of the call.
func (a *attempt) classify(ctx context.Context) {
	failure, isFailure := errors.AsType[*service.Failure](a.err)
	// From any other instance, these codes are the service's own and mean that the job failed.
	isFromWorker := isFailure && a.caps.isFarmWorker
	wasNotStarted := isFromWorker && slices.Contains([]int{codeNoEndpoint, codeNoRun}, failure.Code)
	// A bridge forwards only the code and text of a failure.
	wasInterrupted := errors.Is(a.err, naming.ErrInterrupted) || a.caps.isBridge && errors.Is(a.err, naming.ErrServiceEnded)
	switch {
	case a.err == nil:
		a.Verdict = OK
	case ctx.Err() != nil && !isFailure:
		a.Verdict = Stopped
		a.Reason = "it was still running when the run ended"
	case errors.Is(a.err, service.ErrInDoubt) || wasInterrupted:
		a.Verdict = InDoubt
		a.Exit = noExit // That of settlingMark may be the effect of a signal.
		a.Reason = reasonLost
		if isFailure {
			a.Reason = failure.Text
		}
	case errors.Is(a.err, service.ErrBusy):
		a.rejection = rejectedBusy
	case errors.Is(a.err, service.ErrNoInstance) || wasNotStarted:
		a.rejection = rejectedGone
	case errors.Is(a.err, access.ErrDenied):
		a.rejection = rejectedByRoster
	case isFailure:
		a.Verdict = Failed
		a.Reason = failure.Text
	default:
		a.Verdict = Failed
		a.Reason = a.err.Error()
	}
}
