package mirror

import "slices"

// A Defect is a way in which a copy has missed a change of its source.
type Defect int

// The defects. A copy that the user has modified or removed has none.
const (
	Outdated Defect = iota // it has other content, or was never delivered
	WrongMode
	Surplus // the source no longer has it
)

// A Difference is a defect of one entry.
type Difference struct {
	Name   string
	Defect Defect
	Wanted string // identifies the state of the source, so that a later change is another Difference
}

// maxRepairs limits the attempts to send one version. A receiver cannot report that it has failed to change a mode or to
// delete a directory, so those defects get one attempt.
const maxRepairs = 3

// An Audit follows the differences between a source and one copy through successive comparisons. A difference is
// repaired only when it is found for the second time, because the first may have overtaken the change itself. The zero
// value is ready.
type Audit struct {
	sightings map[Difference]int
}

// Note records what a comparison has found: for each difference, whether the receiver may yet accept it. It returns
// those that the caller must repair now, and the sorted names that earlier attempts have repaired.
func (a *Audit) Note(found map[Difference]bool) (due []Difference, repaired []string) {
	for d, n := range a.sightings { // in any order
		if _, isStillThere := found[d]; !isStillThere && n > 1 && a.IsOpen(d) {
			repaired = append(repaired, d.Name)
		}
	}
	next := make(map[Difference]int, len(found))
	for d, isRepairable := range found { // in any order
		if !isRepairable {
			continue
		}
		next[d] = min(a.sightings[d]+1, d.lastAttempt()+1)
		if next[d] > 1 && next[d] <= d.lastAttempt() {
			due = append(due, d)
		}
	}
	a.sightings = next
	slices.Sort(repaired)
	return due, slices.Compact(repaired)
}

// lastAttempt returns the last sighting that causes a repair.
func (d Difference) lastAttempt() int {
	if d.Defect == Outdated {
		return 1 + maxRepairs
	}
	return 2
}

// IsOpen reports whether the next comparison must look for a difference again. Otherwise, it is there to stay.
func (a *Audit) IsOpen(d Difference) bool {
	return a.sightings[d] > 0 && a.sightings[d] <= d.lastAttempt()
}
