package apptest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
)

const (
	maxInjections  = 64               // served concurrently; further callers wait
	requestTimeout = 30 * time.Second // limits the wait for the request of a connected caller
	maxRequestSize = 8 * maxPlanLine  // allows for JSON escapes
)

// An injection is a request of the workload on its way to the scheduler.
type injection struct {
	fault  *fault
	length time.Duration
	served chan struct{} // closed when the scheduler has set the remaining fields

	refusal  error
	stopping []*process // the fault is in effect when these have stopped
}

// acceptInjections serves Inject until the lab exits. The socket is in the sandbox's private /run, so
// other tests and other users cannot reach it.
func (l *lab) acceptInjections() error {
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: injectSocket})
	if err != nil {
		return err
	}
	// The workload may switch to another user.
	if err := errors.Join(os.Chmod(overlayDir, 0o755), os.Chmod(injectSocket, 0o666)); err != nil {
		return err
	}
	go func() {
		defer listener.Close()
		var callers errgroup.Group
		callers.SetLimit(maxInjections)
		for {
			conn, err := listener.AcceptUnix()
			if err != nil {
				l.emit(Event{Type: Note, Text: "no longer accepting injected faults: " + err.Error()})
				return
			}
			callers.Go(func() error {
				defer conn.Close()
				reply := l.answer(conn)
				if reason := cmp.Or(reply.Invalid, reply.Refused); reason != "" {
					l.refusals.add(reason)
				}
				return json.NewEncoder(conn).Encode(reply)
			})
		}
	}()
	return nil
}

// answer reads a request, and returns the reply when the fault is in effect.
func (l *lab) answer(conn *net.UnixConn) injectReply {
	if l.workload == nil || peerNamespace(conn) != l.workload.namespace {
		return injectReply{Invalid: notAWorkload}
	}
	var line string
	_ = conn.SetReadDeadline(time.Now().Add(requestTimeout)) // It fails only if conn is closed.
	if err := json.NewDecoder(io.LimitReader(conn, maxRequestSize)).Decode(&line); err != nil {
		return injectReply{Invalid: err.Error()}
	}
	if reason, isMisuse := strings.CutPrefix(line, misusePrefix); isMisuse {
		return injectReply{Invalid: reason}
	}
	f, length, err := parseInjection(line, l.Hosts)
	if err != nil {
		return injectReply{Invalid: err.Error()}
	}
	if l.Plan != nil && l.Plan.IgnoreInject {
		l.workload.output.note(fmt.Sprintf("not injecting %s %s, because the plan contains %q", f.Kind, f.arguments(), injectOff))
		return injectReply{}
	}
	request := &injection{fault: f, length: length, served: make(chan struct{})}
	select {
	case l.injections <- request:
	case <-l.faultsOver:
		return injectReply{Refused: "the time for faults is over"}
	}
	<-request.served
	if request.refusal != nil {
		return injectReply{Refused: request.refusal.Error()}
	}
	for _, p := range request.stopping {
		<-p.stopping // If the test ends first, the caller gets SIGTERM. An error could fail the workload.
	}
	return injectReply{}
}

// peerNamespace returns the network namespace of the process that has connected, or "" if that is
// outside the sandbox or gone.
func peerNamespace(conn *net.UnixConn) (namespace string) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return ""
	}
	_ = raw.Control(func(fd uintptr) {
		if peer, err := unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED); err == nil {
			namespace, _ = os.Readlink(fmt.Sprintf("/proc/%d/ns/net", peer.Pid))
		}
	})
	return namespace
}

// linkTool makes the caller's executable available in toolDir.
func (l *lab) linkTool() error {
	return errors.Join(os.Mkdir(toolDir, 0o755), os.Chmod(toolDir, 0o755), os.Symlink(l.Executable, toolDir+"/"+toolName))
}
