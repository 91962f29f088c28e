package gossip

import (
	"fmt"
	"strings"
)

// String formats fx with one effect on each line, in the order in which they are
// performed.
func (fx *Effects) String() string {
	var b strings.Builder
	for i := range fx.Dials {
		fmt.Fprintf(&b, "dial %s %s\n", fx.Dials[i].Link, fx.Dials[i].Endpoint)
	}
	for i := range fx.Sends {
		fmt.Fprintf(&b, "send %s %s\n", fx.Sends[i].Link, &fx.Sends[i].Msg)
	}
	for i := range fx.Finds {
		fmt.Fprintln(&b, &fx.Finds[i])
	}
	for i := range fx.Closes {
		fmt.Fprintln(&b, &fx.Closes[i])
	}
	for i := range fx.Notes {
		fmt.Fprintln(&b, &fx.Notes[i])
	}
	return b.String()
}

func (c *Close) String() string {
	if c.Flush {
		return fmt.Sprintf("close %s after flush: %s", c.Link, c.Reason)
	}
	return fmt.Sprintf("close %s: %s", c.Link, c.Reason)
}

func (n *Note) String() string {
	if n.Info == "" {
		return "note " + n.Text
	}
	return "note " + n.Text + ": " + n.Info
}

func (c *Publish) String() string {
	if c.Endpoint.Port == 0 {
		return "publish nothing"
	}
	return "publish " + (&Hint{Endpoint: c.Endpoint, Key: c.Key}).Value()
}

func (c *Met) String() string {
	verb := "met"
	if c.Indirect {
		verb = "met indirectly"
	}
	return fmt.Sprintf("%s %s at %s", verb, short(c.ID), (&Hint{Endpoint: c.Endpoint, Key: c.Key}).Value())
}

func (c *Gone) String() string {
	if c.Sure {
		return fmt.Sprintf("gone %s surely", short(c.ID))
	}
	if c.Untried {
		return fmt.Sprintf("gone %s untried", short(c.ID))
	}
	return fmt.Sprintf("gone %s", short(c.ID))
}

func (*Stop) String() string { return "stop" }

// String formats the message for scripts.
func (m *Msg) String() string {
	if !m.hasBody() {
		return m.Kind.String()
	}
	return fmt.Sprintf("%s %.48q %.340q", m.Kind, m.Key, m.Value)
}

// String returns a name such as "hub7" or "leaf8".
func (l Link) String() string {
	if l&1 == 1 {
		return fmt.Sprintf("hub%d", uint64(l))
	}
	return fmt.Sprintf("leaf%d", uint64(l))
}
