package mirror

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// A Request asks for a round.
type Request struct {
	filestore.Claim
	Run      string   `json:"run"`    // identifies the process of the sender
	Source   string   `json:"source"` // see tree.Feeder
	Excludes Patterns `json:"excludes,omitempty"`
	Bare     []string `json:"bare,omitempty"` // see Snapshot
	Stays    bool     `json:"stay,omitempty"` // more rounds follow
	IsAudit  bool     `json:"audit,omitempty"`
}

// Outcome is the result for an entry.
type Outcome string

// The outcomes.
const (
	Stored   Outcome = "stored"
	Failed   Outcome = "failed"
	Declined Outcome = "declined" // the receiver does not want it
	Changed  Outcome = "changed"  // the source no longer has the listed content
	Waiting  Outcome = "waiting"  // it is still being written
)

// A Result is the outcome of an entry that had to be sent.
type Result struct {
	Name    string  `json:"name"`
	Outcome Outcome `json:"is"`
	Had     int64   `json:"had,omitempty"` // bytes that were there already
	Reason  string  `json:"reason,omitempty"`
}

// A Report describes the progress of a round.
type Report struct {
	Needs       int64             `json:"needs,omitempty"`  // the bytes of the files that the copy lacks
	Reuses      int               `json:"reuses,omitempty"` // the files that are about to be copied from other names
	Has         int               `json:"has,omitempty"`    // Summary.Had and Summary.Sent so far
	Results     []Result          `json:"results,omitempty"`
	Differences []tree.Difference `json:"differences,omitempty"` // what a check has found
	Summary     *Summary          `json:"summary,omitempty"`     // ends the round
}

// A Summary is the result of a round. Its numbers count files and links.
type Summary struct {
	Sent    int `json:"sent,omitempty"`
	Had     int `json:"had,omitempty"`     // under that name or another
	Deleted int `json:"deleted,omitempty"` // except those whose content has moved to another name
	Adopted int `json:"adopted,omitempty"`

	Failed   int `json:"failed,omitempty"`
	Declined int `json:"declined,omitempty"`
	Waiting  int `json:"waiting,omitempty"` // includes the outcome Changed

	IsSource bool     `json:"source,omitempty"`  // the copy is the source itself, so the round has done nothing
	Unnamed  int      `json:"unnamed,omitempty"` // for a check, the surplus entries that are not the sender's
	Warnings []string `json:"warnings,omitempty"`
}

// IsComplete reports whether the round has left nothing to do.
func (s *Summary) IsComplete() bool { return s.Failed+s.Declined+s.Waiting == 0 }

// warn adds a warning about some names, unless there are none. format gets the first name, and how many more there are.
func (s *Summary) warn(format, top string, names []string) {
	if len(names) > 0 {
		s.Warnings = append(s.Warnings, fmt.Sprintf(format, verdict.AndMore(tree.Join(top, slices.Min(names)), len(names)-1)))
	}
}

// maxKeptNames is how many files a warning about kept ones names.
const maxKeptNames = 10

// warnOfKept is warn for files that the source lacks. The further names come last, because the sender may truncate it.
func (s *Summary) warnOfKept(why, top string, names []string) {
	s.warn("keeping %s, which the source lacks, "+why, top, names)
	slices.Sort(names)
	separator := "; also "
	for i := 1; i < min(len(names), maxKeptNames); i++ {
		s.Warnings[len(s.Warnings)-1] += separator + tree.Join(top, names[i])
		separator = ", "
	}
}
