package files

import (
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// jsonPublication reports the progress, with PROGRESS, or the end, with DONE.
type jsonPublication struct {
	Type      string `json:"type"`
	File      string `json:"file"`    // or "3 files"
	Clients   int    `json:"clients"` // connected
	Behind    int    `json:"behind"`  // receivers that still lack a file
	Sent      uint64 `json:"sent"`
	Had       uint64 `json:"had"`
	SentBytes uint64 `json:"sent_bytes"`
	// SharedBytes is how many bytes receivers got from each other.
	SharedBytes uint64 `json:"shared_bytes,omitempty"`
	// LeftOut is the number of entries that were skipped inside the published directories.
	LeftOut int `json:"left_out,omitempty"`
}

func (p *publishJob) json(kind string, st *content.Stats) jsonPublication {
	return jsonPublication{kind, p.title(), st.Clients, st.Behind, st.Sent, st.Had, st.SentBytes, st.SharedBytes, p.left.count()}
}

// progress prints the progress for all receivers while some of them lack files. Before
// that, the files are read for their digests.
func (p *publishJob) progress(out *transfer.Printer, st *content.Stats) error {
	size, n := p.size, uint64(len(p.files))
	if st.Files < p.count() {
		return out.Status(console.Escape(p.title()) + ": reading " + usertext.Size(size))
	}
	if st.Behind == 0 {
		return nil
	}
	all := size * int64(max(uint64(st.Clients), (st.Sent+st.Had)/n))
	have := min(all, int64(st.SentBytes+st.SharedBytes+st.HadBytes)+int64(st.Had)*size/int64(n))
	return out.Progress(p.title(), have, all, p.json("PROGRESS", st))
}

// notableShare is the threshold for mentioning peer-to-peer transfers in the summary: 1/100 of the
// total size.
const notableShare = 100

// ended prints the last lines.
func (p *publishJob) ended(out *transfer.Printer, events <-chan content.Event, st *content.Stats) error {
	for len(events) > 0 {
		ev := <-events
		if err := out.PrintEvent(&ev); err != nil {
			return err
		}
	}
	out.Clear()
	out.Object(p.json("DONE", st))
	shared := ""
	if st.SharedBytes > uint64(p.size/notableShare) {
		shared = "; receivers got " + usertext.Size(int64(st.SharedBytes)) + " from each other"
	}
	out.Linef("%s: sent %s, %s it already%s", console.Escape(p.title()), times(st.Sent), had(st.Had), shared)
	return out.Flush()
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func had(n uint64) string {
	if n == 0 {
		return "nobody had"
	}
	return fmt.Sprintf("%d had", n)
}
