package apptest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"
)

const (
	// overlayDir contains the files that exist only in the sandbox.
	overlayDir = "/run/zyre-tester"
	// injectSocket is where the lab accepts the workload's requests.
	injectSocket = overlayDir + "/inject"
	// toolDir contains a link to this executable, and ends the PATH of all commands.
	toolDir = overlayDir + "/bin"
	// toolName is the name of that link.
	toolName = "zyre"
)

// ErrInvalidInjection matches the error of Inject if its arguments are invalid, or if the caller is not
// a workload.
var ErrInvalidInjection = errors.New("cannot inject")

// notAWorkload explains ErrInvalidInjection to any other caller.
const notAWorkload = `only the --workload of "zyre tester app" can use this command`

// misusePrefix starts a request that contains the caller's own error instead of a fault.
const misusePrefix = "error: "

// An injectReply answers a request, which is a JSON string. Both fields are empty after a success.
type injectReply struct {
	Invalid string // what is wrong with the request
	Refused string // why a valid request was not carried out
}

// Inject asks the test whose workload is calling to start a fault, and returns when that is in effect.
// line has the form "DURATION FAULT", with the fault as in a plan, except that an address can replace a host name.
func Inject(ctx context.Context, line string) error {
	if len(line) > maxPlanLine {
		line = fmt.Sprintf("%sthe arguments are longer than %d bytes", misusePrefix, maxPlanLine)
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", injectSocket)
	if err != nil {
		return fmt.Errorf("%w: %s", ErrInvalidInjection, notAWorkload)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_ = json.NewEncoder(conn).Encode(line) // The lab may have replied and hung up without reading.
	var reply injectReply
	switch err := json.NewDecoder(conn).Decode(&reply); {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return fmt.Errorf("the tester did not confirm the fault: %w", err)
	case reply.Invalid != "":
		return fmt.Errorf("%w: %s", ErrInvalidInjection, reply.Invalid)
	case reply.Refused != "":
		return fmt.Errorf("the fault was not injected: %s", reply.Refused)
	}
	return nil
}

// ReportMisuse makes the running test count a command line that could not be parsed as a refused injection.
// Outside a test, it has no effect.
func ReportMisuse(ctx context.Context, err error) {
	_ = Inject(ctx, misusePrefix+err.Error()) // The reply only repeats err.
}

// parseInjection parses the line of Inject. hosts is the number of hosts in the test.
func parseInjection(line string, hosts int) (f *fault, length time.Duration, err error) {
	const syntax = `expected DURATION FAULT, as in "2s kill host-1"`
	words := planWords(line)
	if len(words) < 2 {
		return nil, 0, fmt.Errorf("cannot parse %q: %s", strings.Join(words, " "), syntax)
	}
	if length, err = parseTime("duration", words[0], 0, MaxDuration); err != nil {
		return nil, 0, fmt.Errorf("%w; %s", err, syntax)
	}
	for i, word := range words {
		if address, err := netip.ParseAddr(word); err == nil {
			if words[i], err = nameOfAddress(address.Unmap(), hosts); err != nil {
				return nil, 0, err
			}
		}
	}
	f = &fault{}
	return f, length, f.parse(words[1:], hosts)
}
