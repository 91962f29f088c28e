package engine

import (
	"encoding/binary"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// storedRecordBytes is the size of a record of X-STORED without its path:
	//
	//	number:8  length:2  path
	storedRecordBytes = 8 + 2
	// While other files are being committed, records are collected for batchTime, up to batchBytes.
	batchTime  = 50 * time.Millisecond
	batchBytes = 64 << 10
	// maxCause limits the value of X-CAUSE, in bytes.
	maxCause = 512
)

// resultRequest is a server's request for the result of a file. Its number is valid only on its connection.
type resultRequest struct {
	link   Link // zero if there is no request
	number uint64
}

// storedBatch contains the records that have yet to be sent on the current connection.
type storedBatch struct {
	records []byte
	due     mono.Time
}

func (c *Client) resultRequestOf(m *wire.Msg) resultRequest {
	value, _ := m.Headers.Get(headerResult)
	number, err := strconv.ParseUint(short(value), 10, 64)
	if err != nil || !c.Options.Reports {
		return resultRequest{}
	}
	return resultRequest{c.server.link, number}
}

// owesResult reports whether the server waits for a file in X-STORED. One in pieces has its own report.
func (c *Client) owesResult(a *incomingFile) bool { return a.link == 0 && c.isOpen(a.request.link) }

func (c *Client) isCommitting() bool {
	for _, a := range c.ending { // in any order
		if c.owesResult(a) {
			return true
		}
	}
	return false
}

// noteStored adds a file that the inbox has committed to the batch.
func (c *Client) noteStored(now mono.Time, a *incomingFile) {
	if !c.owesResult(a) {
		return
	}
	b := &c.server.batch
	if len(b.records) == 0 {
		b.due = now.Add(batchTime)
	}
	b.records = binary.BigEndian.AppendUint64(b.records, a.request.number)
	b.records = binary.BigEndian.AppendUint16(b.records, uint16(len(a.path)))
	b.records = append(b.records, a.path...)
}

// sendStored sends the batch, unless it can wait for more files.
func (c *Client) sendStored(now mono.Time, fx *Effects) {
	b := &c.server.batch
	switch mayWait := now < b.due && len(b.records) < batchBytes; {
	case len(b.records) == 0:
	case !mayWait || !c.isCommitting():
		m := wire.Msg{Kind: wire.ICANHAZ, Path: "/"}
		m.Options.Add(optionStored, string(b.records))
		fx.Sends = append(fx.Sends, Send{Link: c.server.link, Msg: m})
		b.records = nil
	case !c.stopped:
		c.wake(b.due)
	}
}

// addCause adds to a report why a file was not stored. A sender that is declined learns nothing more.
func addCause(report *wire.Msg, result *Kept) {
	if result.Never && !errors.Is(result.Err, ErrName) && !result.IsFailure {
		report.Options.Add(optionDeclined, "1")
		return
	}
	cause := result.Err.Error()
	report.Options.Add(optionCause, strings.ToValidUTF8(cause[:min(len(cause), maxCause)], ""))
}

// reportRefusal reports a file that is not passed to an inbox, if the server waits for its result.
func (c *Client) reportRefusal(m *wire.Msg, why error, fx *Effects) {
	request := c.resultRequestOf(m)
	c.report(&incomingFile{link: request.link, request: request, path: m.Name, entry: announced(&m.Headers)}, &Kept{Err: why}, fx)
}
