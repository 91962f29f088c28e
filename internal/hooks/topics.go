package hooks

// Filters contains the hooks of a zyre.Subscription.
type Filters struct {
	// Remove undoes one call of Subscribe or Add. Messages that are already queued stay in the queue.
	Remove func(filter string)
}
