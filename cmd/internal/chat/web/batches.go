package web

import (
	"net/http"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// batchSearchRange is how far from each other the files of a batch are searched, in messages. Other
// people may write while a batch is being sent.
const batchSearchRange = 3 * talk.MaxBatch

// A batchView marks a message as one of several files that were sent together.
type batchView struct {
	ID    string `json:"id"`
	Count int    `json:"count"`
}

// A memberView is one file of a batch.
type memberView struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Path string `json:"path"` // with its directories
	Size int64  `json:"size"`
}

// fold keeps only the last message of each batch, which stands for it on the page. Otherwise one large
// directory would fill the page's whole excerpt. A batch has failed if any of its files has.
func fold(messages []talk.Message) []talk.Message {
	last := map[string]int{}
	for i, m := range messages {
		if previous, ok := last[m.Batch.ID]; ok && m.Batch.ID != "" && messages[previous].State == talk.Failed {
			messages[i].State = talk.Failed
			messages[i].Reason = messages[previous].Reason
		}
		last[m.Batch.ID] = i
	}
	folded := messages[:0]
	for i, m := range messages {
		if m.Batch.ID == "" || last[m.Batch.ID] == i {
			folded = append(folded, m)
		}
	}
	return folded
}

// batch returns the files of a batch in their order, up to the requested message.
func (g *guest) batch(r *http.Request) ([]talk.Message, error) {
	m, err := g.attachment(r)
	if err != nil || m.Batch.ID == "" {
		return []talk.Message{m}, err
	}
	near := g.reader.Before(m.Room, m.Order+1, batchSearchRange)
	members := slices.DeleteFunc(near, func(other talk.Message) bool { return other.Batch.ID != m.Batch.ID })
	members = append(members, m) // in case it has just expired from the history
	slices.SortStableFunc(members, func(a, b talk.Message) int { return a.Batch.Index - b.Batch.Index })
	return slices.CompactFunc(members, func(a, b talk.Message) bool { return a.Batch.Index == b.Batch.Index }), nil
}

// serveBatch lists the files of a batch.
func (s *Server) serveBatch(w http.ResponseWriter, r *http.Request, g *guest) error {
	if !g.queries.Allow() {
		return errManyFetches
	}
	members, err := g.batch(r)
	if err != nil {
		return err
	}
	views := []memberView{}
	for _, m := range members {
		views = append(views, memberView{ID: m.ID, Name: fileName(m.File), Path: usertext.Line(talk.SafePath(m.File.Name)), Size: m.File.Size})
	}
	writeJSON(w, views)
	return nil
}

// wholeBatch is like batch for a request that reads all its files.
func (g *guest) wholeBatch(r *http.Request) ([]talk.Message, error) {
	if !g.archives.Allow() {
		return nil, errManyFetches
	}
	return g.batch(r)
}

// serveFetchBatch is like serveFetch for all files of a batch.
func (s *Server) serveFetchBatch(w http.ResponseWriter, r *http.Request, g *guest) error {
	members, err := g.wholeBatch(r)
	if err != nil {
		return err
	}
	s.fetch(w, r, g, members)
	return nil
}
