package pipe

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

const version = "2.0"

// The codes of errors. Besides these, a failed call has the code of its service, 400 to 599.
const (
	codeParse   = -32700
	codeRequest = -32600
	codeMethod  = -32601
	codeParams  = -32602

	codeFailed  = -32000
	codeNobody  = -32001 // the receiver is not here, so nothing has happened
	codeBusy    = -32002 // nothing has happened, but a later try may succeed
	codeInDoubt = -32003 // the call may have run

	codeDenied   = 403
	codeTooLarge = 413
)

// A message is one line, in either direction: a request, a notification or a response.
type message struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id,omitempty"`
	Method  string          `json:"method,omitempty"`
	Params  json.RawMessage `json:"params,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Error   *rpcError       `json:"error,omitempty"`
}

// An rpcError is the error of a response.
type rpcError struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

func (e *rpcError) Error() string { return e.Message }

func errorf(code int, format string, args ...any) *rpcError {
	return &rpcError{Code: code, Message: fmt.Sprintf(format, args...)}
}

// null is the ID in the response to a line that has no valid one.
var null = json.RawMessage("null")

// isResponse reports whether m answers a request of ours.
func (m *message) isResponse() bool { return m.Method == "" && (m.Result != nil || m.Error != nil) }

// parse reads a line of the program, or the beginning of one that is too long. With an error, it
// returns as much as it has understood.
func parse(line []byte, isWhole bool) (message, error) {
	if !isWhole {
		return salvage(line), errorf(codeTooLarge, "the line has more than %d MiB: send large content as a file", maxLine>>20)
	}
	if !utf8.Valid(line) {
		return salvage(line), errorf(codeParse, "the line is not UTF-8: send other bytes as body64")
	}
	var m message
	err := json.Unmarshal(line, &m)
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		if m = salvage(line); !m.isResponse() {
			m.ID = nil // JSON-RPC wants null here.
		}
		return m, errorf(codeParse, "the line is not JSON: %v", err)
	}
	if m.ID != nil && !isID(m.ID) {
		m.ID = nil
		return m, errorf(codeRequest, "id: want a number or a string")
	}
	switch {
	case bytes.TrimSpace(line)[0] != '{':
		return m, errorf(codeRequest, "want one object a line, and no batch")
	case err != nil:
		return m, errorf(codeRequest, "%s", explain(err))
	case m.Version != version:
		return m, errorf(codeRequest, `want "jsonrpc":"2.0" in each message`)
	case m.Method == "" && !m.isResponse():
		return m, errorf(codeRequest, `want a "method", a "result" or an "error"`)
	}
	return m, nil
}

// isID reports whether a value of JSON is a number, a string or null.
func isID(value json.RawMessage) bool {
	return utf8.Valid(value) && !bytes.ContainsAny(value[:1], "{[tf")
}

// salvage reads the fields at the beginning of a bad line, so that nobody waits for it in vain. It
// only tells the ID, and whether the line is a response.
func salvage(line []byte) (m message) {
	fields := json.NewDecoder(bytes.NewReader(line[:min(len(line), writeSize)]))
	if first, _ := fields.Token(); first != json.Delim('{') {
		return m
	}
	for {
		name, err := fields.Token()
		if name == "result" || name == "error" {
			m.Result = null
		}
		var value json.RawMessage
		if err != nil || fields.Decode(&value) != nil {
			return m
		}
		if name == "id" && isID(value) {
			m.ID = value
		}
	}
}

// lineOf encodes a request, or a notification if id is nil.
func lineOf(id json.RawMessage, method string, params any) []byte {
	return console.JSONLine(struct {
		message
		Params any `json:"params"`
	}{message{Version: version, ID: id, Method: method}, params})
}

// responseOf encodes a result, or an error.
func responseOf(id json.RawMessage, result any, err error) []byte {
	if err != nil {
		return console.JSONLine(message{Version: version, ID: id, Error: errorOf(err)})
	}
	return console.JSONLine(struct {
		message
		Result any `json:"result"`
	}{message{Version: version, ID: id}, result})
}

// errorOf gives an error the code that tells a program what it can do.
func errorOf(err error) *rpcError {
	if own, ok := errors.AsType[*rpcError](err); ok {
		return own
	}
	failure, isFailure := errors.AsType[*service.Failure](err)
	code := codeFailed
	switch {
	case errors.Is(err, service.ErrInDoubt):
		code = codeInDoubt
	case isFailure:
		return &rpcError{Code: failure.Code, Message: failure.Text}
	case errors.Is(err, access.ErrDenied):
		code = codeDenied
	case errors.Is(err, service.ErrNoInstance), errors.Is(err, zyre.ErrUnknownPeer), errors.Is(err, lookup.ErrNoPeer):
		code = codeNobody
	case errors.Is(err, service.ErrBusy), errors.Is(err, zyre.ErrSlowPeer):
		code = codeBusy
	case errors.Is(err, zyre.ErrTooLarge), errors.Is(err, shared.ErrTooLarge):
		code = codeTooLarge
	case errors.Is(err, zyre.ErrInvalidGroup):
		code = codeParams
	case errors.Is(err, context.Canceled):
		return errorf(code, "zyre has stopped")
	}
	return &rpcError{Code: code, Message: console.Message(err)}
}
