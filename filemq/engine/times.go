package engine

// noteLostTime warns if a client is going to ignore the modification time of a file. One that sends X-CREDIT but not
// X-TIMES is of release 0.9.0. Third-party clients keep no time at all.
func (c *client) noteLostTime(e *Entry, fx *Effects) {
	isKept := c.allTimes || (e.ModTime.Year() >= 1970 && e.ModTime.Year() < 2262)
	if isKept || c.minCredit == 0 || e.ModTime.IsZero() {
		return
	}
	text := "a receiver ignores modification times before 1970 and after 2261: upgrade it"
	fx.Notes = append(fx.Notes, Note{Text: text, Info: e.Path + " at " + c.remote.Addr().String(), IsWarning: true})
}
