package mono

import (
	"math"
	"time"
)

// Time is nanoseconds since an epoch that the driver chose; the zero Time is
// that epoch. Times of different drivers cannot be compared.
type Time int64

// Never is later than any time a driver reports: "no deadline".
const Never = Time(math.MaxInt64)

// Add returns t+d. It returns Never if t is Never or the sum would overflow.
func (t Time) Add(d time.Duration) Time {
	overflows := d > 0 && int64(t) > math.MaxInt64-int64(d)
	if t == Never || overflows {
		return Never
	}
	return t + Time(d)
}

// Truncate returns the last multiple of d that is not later than t, and Never for
// Never. t must not be before the epoch.
func (t Time) Truncate(d time.Duration) Time {
	if t == Never || d <= 0 {
		return t
	}
	return t - t%Time(d)
}

// Sub returns t-u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Min returns the earlier of t and u.
func (t Time) Min(u Time) Time {
	if u < t {
		return u
	}
	return t
}

// String formats t as a duration since the epoch, or as "never".
func (t Time) String() string {
	if t == Never {
		return "never"
	}
	return time.Duration(t).String()
}
