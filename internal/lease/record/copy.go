package record

// A Copy is the record at one voter. The zero value is blank.
type Copy struct {
	Fence   Ballot // the last term that has opened it; no other can read or change it
	Version Version
	Voters  uint64 // see Change
	Content
}

// Decide returns the change that a request causes, or nil. The driver must flush it to disk and call Apply before it
// sends the Response.
func (c *Copy) Decide(verb Verb, request Change) *Change {
	switch {
	case verb == Open && request.Ballot.Epoch > c.Fence.Epoch:
		return &Change{Ballot: request.Ballot, From: c.Version, To: c.Version, Voters: c.Voters}
	case verb != Put || request.Ballot != c.Fence || request.To.Epoch != c.Fence.Epoch || request.To.Compare(c.Version) <= 0:
		return nil
	case request.From.IsBlank() || (request.From == c.Version && c.size <= MaxSize):
		return &request
	}
	return nil
}

// Apply performs a change that Decide has returned, now or in an earlier run.
func (c *Copy) Apply(change *Change) {
	if change.From.IsBlank() {
		c.Content = Content{}
	}
	c.Content.Apply(change.Lines)
	c.Fence = change.Ballot
	c.Version = change.To
	c.Voters = change.Voters
}

// Response returns the response to a request, which shows the holder whether that has had an effect.
func (c *Copy) Response(verb Verb, request Change) *Change {
	if verb == Read && request.Ballot == c.Fence {
		return c.Whole()
	}
	return &Change{Ballot: c.Fence, From: c.Version, To: c.Version, Voters: c.Voters}
}

// Whole returns the change that creates the copy.
func (c *Copy) Whole() *Change {
	return &Change{Ballot: c.Fence, To: c.Version, Voters: c.Voters, Lines: c.Lines()}
}
