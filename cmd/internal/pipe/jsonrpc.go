package pipe

import (
	"bytes"
	"context"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

const version = "2.0"

// Error codes. The first group is defined by JSON-RPC. A failed call can also return the code of its
// service, from 400 to 599.
const (
	codeParse   = -32700
	codeRequest = -32600
	codeMethod  = -32601
	codeParams  = -32602

	codeFailed     = -32000
	codeNoReceiver = -32001 // no receiver was found, so nothing was sent
	codeBusy       = -32002 // nothing was sent, but a retry may succeed
	codeInDoubt    = -32003 // the call may have run

	codeDenied   = 403
	codeTooLarge = 413
)

// A message is one line, in either direction: a request, a notification or a response.
type message struct {
	Version string         `json:"jsonrpc"`
	ID      jsontext.Value `json:"id,omitempty"`
	Method  string         `json:"method,omitempty"`
	Params  jsontext.Value `json:"params,omitempty"`
	Result  jsontext.Value `json:"result,omitempty"`
	Error   *rpcError      `json:"error,omitempty"`
}

// An rpcError is the error of a response.
type rpcError struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

func (e *rpcError) Error() string { return e.Message }

//go:noinline // saves space
func errorf(code int, format string, args ...any) *rpcError {
	return &rpcError{Code: code, Message: fmt.Sprintf(format, args...)}
}

// invalidParams converts the error of a validation function. It returns nil for nil.
func invalidParams(err error) error {
	if err == nil {
		return nil
	}
	return errorf(codeParams, "%s", console.Message(err))
}

// null is the ID in the response to a line that has no valid one.
var null = jsontext.Value("null")

// isResponse reports whether m is the client's response to one of our requests.
func (m *message) isResponse() bool {
	hasOutcome := m.Result != nil || m.Error != nil
	return m.Method == "" && hasOutcome
}

// lenient accepts what version 1 of package json does, because clients may rely on it: names in any case,
// repeated names, unpaired surrogates, and line breaks in base64.
var lenient = json.JoinOptions(
	json.MatchCaseInsensitiveNames(true),
	jsonv1.MatchCaseSensitiveDelimiter(true),
	jsontext.AllowDuplicateNames(true),
	jsonv1.MergeWithLegacySemantics(true),
	jsontext.AllowInvalidUTF8(true),
	jsonv1.ParseBytesWithLooseRFC4648(true),
)

// parse decodes a line, which must not be blank. isWhole is false if the line was truncated at
// maxLine. Along with an error, parse returns the fields that it could decode.
func parse(line []byte, isWhole bool) (*message, error) {
	if !isWhole {
		return parsePrefix(line), errorf(codeTooLarge, "the line exceeds %d MiB: send large content as a file", maxLine>>20)
	}
	if !utf8.Valid(line) {
		return parsePrefix(line), errorf(codeParse, "the line is not UTF-8: send other bytes as body64")
	}
	m := new(message)
	err := json.Unmarshal(line, m, lenient)
	if err != nil {
		// Version 2 stops at the first invalid field. The slower version 1 also finds an ID or a syntax error after it.
		if syntaxErr, ok := errors.AsType[*jsonv1.SyntaxError](jsonv1.Unmarshal(line, m)); ok {
			if m = parsePrefix(line); !m.isResponse() {
				m.ID = nil // JSON-RPC requires a null ID for a parse error.
			}
			return m, errorf(codeParse, "the line is not JSON: %v", syntaxErr)
		}
	}
	if m.ID != nil && !isID(m.ID) {
		m.ID = nil
		return m, errorf(codeRequest, "id: expected a number or a string")
	}
	switch {
	case isOversized(line):
		if len(m.ID) > writeSize {
			m.ID = nil // The response would repeat it.
		}
		const form = "the line has too many values, or exceeds %d MiB without its content: send large data as text or body64"
		return m, errorf(codeTooLarge, form, maxFieldBytes>>20)
	case bytes.TrimSpace(line)[0] != '{':
		return m, errorf(codeRequest, "expected one object per line; batches are not supported")
	case err != nil:
		return m, errorf(codeRequest, "%s", describeJSONError(err))
	case m.Version != version:
		return m, errorf(codeRequest, `expected "jsonrpc":"2.0" in each message`)
	case m.Method == "" && !m.isResponse():
		return m, errorf(codeRequest, `expected a "method", a "result" or an "error"`)
	}
	return m, nil
}

// isID reports whether a JSON value is a number, a string or null.
func isID(value jsontext.Value) bool {
	return utf8.Valid(value) && !bytes.ContainsAny(value[:1], "{[tf")
}

// parsePrefix recovers the ID from the start of an invalid line, and whether the line is a response.
// That lets the session fail the right request instead of leaving it waiting forever.
func parsePrefix(line []byte) *message {
	m := new(message)
	d := jsontext.NewDecoder(bytes.NewBuffer(line[:min(len(line), writeSize)]), lenient)
	if first, _ := d.ReadToken(); first.Kind() != jsontext.KindBeginObject {
		return m
	}
	for {
		token, _ := d.ReadToken()
		if token.Kind() != jsontext.KindString {
			return m
		}
		name := token.String()
		if name == "result" || name == "error" {
			m.Result = null
		}
		value, err := d.ReadValue()
		if err != nil {
			return m
		}
		if name == "id" && isID(value) {
			m.ID = value.Clone()
		}
	}
}

// encodeRequest encodes a request, or a notification if id is nil.
func encodeRequest(id jsontext.Value, method string, params any) []byte {
	return console.JSONLine(struct {
		message
		Params any `json:"params"`
	}{message{Version: version, ID: id, Method: method}, params})
}

// encodeResponse encodes err, or result if err is nil.
func encodeResponse(id jsontext.Value, result any, err error) []byte {
	if err != nil {
		return console.JSONLine(message{Version: version, ID: id, Error: toRPCError(err)})
	}
	if _, isEmpty := result.(emptyResult); isEmpty {
		return usertext.JSON([]byte(`{"jsonrpc":"2.0","id":` + string(id) + `,"result":{}}` + "\n"))
	}
	return console.JSONLine(struct {
		message
		Result any `json:"result"`
	}{message{Version: version, ID: id}, result})
}

// toRPCError maps an error to the code that tells the client whether it can retry.
func toRPCError(err error) *rpcError {
	if own, ok := errors.AsType[*rpcError](err); ok {
		return own
	}
	failure, isFailure := errors.AsType[*service.Failure](err)
	code := codeFailed
	switch {
	case errors.Is(err, service.ErrInDoubt), errors.Is(err, zyre.ErrUnconfirmed):
		code = codeInDoubt
	case isFailure:
		return &rpcError{Code: failure.Code, Message: failure.Text}
	case errors.Is(err, access.ErrDenied):
		code = codeDenied
	case errors.Is(err, service.ErrNoInstance), errors.Is(err, zyre.ErrUnknownPeer), errors.Is(err, lookup.ErrNoPeer):
		code = codeNoReceiver
	case errors.Is(err, service.ErrBusy), errors.Is(err, zyre.ErrSlowPeer), errors.Is(err, letters.ErrFull):
		code = codeBusy
	case errors.Is(err, zyre.ErrTooLarge), errors.Is(err, shared.ErrTooLarge), errors.Is(err, letters.ErrTooLarge):
		code = codeTooLarge
	case errors.Is(err, zyre.ErrInvalidGroup):
		code = codeParams
	case errors.Is(err, context.Canceled):
		return errorf(code, "zyre has stopped")
	}
	return &rpcError{Code: code, Message: console.Message(err)}
}
