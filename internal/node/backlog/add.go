package backlog

import (
	"encoding/binary"
	"math"

	"github.com/zyremesh/go-zyre/zre"
)

// A short whisper has one content frame of up to 255 bytes. Most streams consist of them.
const (
	whisperHead = 6                                       // the size of its header frame, which ends with the sequence number
	shortExtra  = shortHeader + whisperHead + shortHeader // its encoded size without the content
)

// whisperPrefix is the first 8 bytes of an encoded whisper with the sequence number 0.
var whisperPrefix = binary.BigEndian.Uint64(zre.AppendWhisper(appendHeader(nil, whisperHead, true), 0))

// Add appends a whisper or shout with the sequence number seq, and sets w to its encoding. m must have
// at least one content frame. body is the result of NewBody for that content.
func (l *Log) Add(m *zre.Msg, seq uint16, body *Body, w *Wire) {
	inline := m.Content
	headSize := zre.HeadSize(m)
	size := headerSize(headSize) + headSize
	if body != nil {
		inline = m.Content[:body.prefix]
		size += longHeader
	}
	c := l.room(size + encodedSize(inline))
	start := len(c.buf)

	c.buf = zre.AppendHead(appendHeader(c.buf, headSize, true), m)
	zre.PutSeq(c.buf[len(c.buf)-headSize:], seq)
	c.buf = appendFrames(c.buf, inline, body != nil)
	l.added++
	*w = Wire{Msgs: 1, Bytes: headSize}
	for _, f := range m.Content {
		w.Bytes += len(f)
	}
	if body != nil {
		c.buf = appendHeader(c.buf, len(m.Content[body.prefix]), body.prefix < len(m.Content)-1)
		body.users++
		l.bodies = append(l.bodies, bodyRef{body: body, number: l.added, end: len(c.buf)})
		w.Body = body.buf
	}
	w.Inline = c.buf[start:]
	l.size += len(w.Inline) + len(w.Body)
}

// AddWhisper is like Add for a whisper whose frames have size bytes in total.
func (l *Log) AddWhisper(content [][]byte, size int, seq uint16, w *Wire) {
	if len(content) > 1 || size > math.MaxUint8 {
		l.Add(&zre.Msg{Kind: zre.KindWhisper, Content: content}, seq, NewBody(content, size), w)
		return
	}
	c := l.room(shortExtra + size)
	l.warm(c, shortExtra+size)
	start := len(c.buf)
	c.buf = c.buf[:start+shortExtra+size]
	putShort(c.buf[start:], seq, content[0])
	l.added++
	l.size += shortExtra + size
	w.Inline = c.buf[start:]
	w.Body = nil
	w.Msgs = 1
	w.Bytes = whisperHead + size
}

// AddSeries appends whispers that each have one frame of up to 255 bytes, numbered from seq. It stops
// at the end of a chunk, so w.Msgs may be less than len(whispers), but is at least 1.
func (l *Log) AddSeries(whispers [][][]byte, seq uint16, w *Wire) {
	need := shortExtra + len(whispers[0][0])
	if len(l.chunks) == 0 {
		need = min(need*len(whispers), maxChunk)
	}
	c := l.room(need)
	buf := c.buf
	n := 0
	for _, content := range whispers {
		at := len(buf)
		end := at + shortExtra + len(content[0])
		if end > cap(buf) {
			break
		}
		buf = buf[:end]
		putShort(buf[at:], seq+uint16(n), content[0])
		n++
	}
	inline := buf[len(c.buf):]
	*w = Wire{Inline: inline, Msgs: n, Bytes: len(inline) - 2*shortHeader*n}
	c.buf = buf
	l.added += int64(n)
	l.size += len(inline)
}

// putShort encodes a short whisper into buf, which has exactly its size.
func putShort(buf []byte, seq uint16, frame []byte) {
	_ = buf[shortExtra-1] // one bounds check for all
	binary.BigEndian.PutUint64(buf, whisperPrefix|uint64(seq))
	buf[shortExtra-2] = 0
	buf[shortExtra-1] = byte(len(frame))
	copy(buf[shortExtra:], frame)
}
