package farm

import (
	"fmt"
	"maps"
	"slices"
)

// minSuspiciousFailures is how many jobs must fail on a worker, without any that passes, before the
// summary points that out.
const minSuspiciousFailures = 3

// A score counts the attempts on one worker.
type score struct{ ok, failed int }

// scores holds a score for each worker's name.
type scores map[string]score

func (s scores) add(result *Result) {
	for _, earlier := range result.Retried {
		s.add(earlier)
	}
	worker := workerOf(result)
	if worker == "" {
		return
	}
	score := s[worker]
	switch result.Verdict {
	case OK:
		score.ok++
	case Failed:
		score.failed++
	}
	s[worker] = score
}

// warnings names the workers on which everything failed while others passed. A missing library looks
// exactly like a failed test, so only the user can decide whether the worker is to blame.
func (s scores) warnings() (texts []string) {
	hasAnyPassed := false
	for _, worker := range slices.Sorted(maps.Keys(s)) {
		hasAnyPassed = hasAnyPassed || s[worker].ok > 0
		if s[worker].ok == 0 && s[worker].failed >= minSuspiciousFailures {
			texts = append(texts, fmt.Sprintf("all %d jobs on %s failed, while jobs passed on other workers: check its tools and libraries", s[worker].failed, worker))
		}
	}
	if !hasAnyPassed {
		return nil
	}
	return texts
}
