package story

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
)

// Problem reports whether the row is about a problem.
func (r *Row) Problem() bool {
	switch r.Kind {
	case WentLost, NoAnswer, SplitUp, Lost:
		return true
	case Line:
		return r.Level == zrelog.Error || r.Level == zrelog.Warning
	}
	return false
}

// Who returns the subject of the row's sentence.
func (r *Row) Who() string {
	switch {
	case r.Kind == SplitUp:
		if strings.Count(r.Text, " and ") == 1 {
			return "The network split in two"
		}
		return "The network split"
	case r.Kind == Joined:
		return "The network partition healed"
	case r.Kind == Paused:
		return "The log"
	case r.Kind == Visits:
		return usertext.Count(len(r.Nodes), "brief connection")
	case len(r.Nodes) > 3 && r.Host != "" && r.isArrival():
		return fmt.Sprintf("%d nodes on %s", len(r.Nodes), r.Host)
	case len(r.Nodes) > 3:
		return fmt.Sprintf("%d nodes", len(r.Nodes))
	}
	return join(r.Names)
}

// isArrival reports whether the row is about nodes that have connected or reconnected.
func (r *Row) isArrival() bool { return r.Kind == Came || r.Kind == CameBack }

// What returns the rest of the row's sentence, which follows Who.
func (r *Row) What() string {
	switch r.Kind {
	case Came:
		if r.found {
			return " connected before the log begins"
		}
		return " connected"
	case CameBack:
		return " reconnected"
	case WentAway:
		return " left"
	case WentLost:
		return " went missing"
	case NoAnswer:
		if r.over {
			return " did not answer"
		}
		if len(r.Nodes) > 1 {
			return " are not answering"
		}
		return " is not answering"
	case Paused:
		return " resumed after a pause"
	case Restarted:
		return " restarted"
	case Visits:
		return " from short-lived commands"
	case SplitUp:
		return ": " + r.Text
	case InGroup:
		return r.groupWords()
	case Leads:
		return " leads " + r.Group + " now"
	case Line:
		return ": " + r.Text
	case Lost:
		return ": " + r.Text + " log lines are missing"
	}
	return ""
}

// groupWords describes a change of group. Members of @NAME offer a service, and members of
// @map/NAME share a map.
func (r *Row) groupWords() string {
	left := r.Text == "left"
	if name, ok := strings.CutPrefix(r.Group, naming.MapGroup); ok {
		return map[bool]string{true: " closed", false: " opened"}[left] + " the shared map " + name
	}
	if r.Group == naming.TopicGroup && !left {
		return " subscribed to topics"
	}
	if name, ok := strings.CutPrefix(r.Group, naming.ServiceGroup); ok {
		return map[bool]string{true: " no longer offers ", false: " offers "}[left] + name
	}
	return map[bool]string{true: " left ", false: " joined "}[left] + r.Group
}

// Detail returns a second line of text for the row, or "".
func (r *Row) Detail() string {
	seen := ""
	if len(r.Nodes) == 1 && r.subject != nil && r.Of > 0 {
		switch by := min(int(r.Lines), r.Of); {
		case by == r.Of && r.Of > 1:
			seen = fmt.Sprintf("Seen by all %d", r.Of)
		case r.Of > 1:
			seen = fmt.Sprintf("Seen by %d of %d", by, r.Of)
		}
	}
	if len(r.Nodes) > 3 && r.Kind != Came {
		seen = some(r.Names) // Who only counts them
	}
	switch r.Kind {
	case WentLost:
		return strings.TrimSuffix(causeOf(r.exited)+". "+seen, ". ")
	case Came, NoAnswer:
		if r.over && r.Lasting-r.briefly > mergeWindow {
			return "For " + lasting(r.briefly) + " to " + lasting(r.Lasting)
		}
		if r.over {
			return "For " + lasting(r.Lasting)
		}
		return seen
	case CameBack:
		if r.Lasting == 0 || len(r.Nodes) > 1 {
			return seen
		}
		return "After " + lasting(r.Lasting)
	case WentAway:
		if seen != "" {
			seen = ". " + seen
		}
		return "Clean shutdown" + seen
	case Visits:
		return "Each lasted less than a minute: " + some(slices.Compact(slices.Sorted(slices.Values(r.Names))))
	case SplitUp:
		return grouped(r.Lines) + " log records merged"
	case Paused:
		return "The collector was not running for " + lasting(r.Lasting)
	case Joined:
		return "After " + lasting(r.Lasting)
	case Line:
		if r.Lines > 1 {
			return r.repeatDetail()
		}
	}
	return ""
}

// causeOf returns why a node is missing.
func causeOf(hasExited bool) string {
	if hasExited {
		return "Crashed or killed"
	}
	return "Frozen, powered off or unreachable"
}

// grouped formats a number with commas between thousands.
func grouped(n int64) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// lasting formats a duration for display.
func lasting(d time.Duration) string {
	switch s := int(d.Round(time.Second) / time.Second); {
	case d < time.Second:
		return "under 1 s"
	case s < 60:
		return fmt.Sprintf("%d s", s)
	case s < 600 && s%60 != 0:
		return fmt.Sprintf("%d min %d s", s/60, s%60)
	case s < 3600:
		return fmt.Sprintf("%d min", s/60)
	case s < 48*3600:
		return fmt.Sprintf("%d h %d min", s/3600, s%3600/60)
	default:
		return fmt.Sprintf("%d days", s/86400)
	}
}
