package synod

import "time"

// stepMillisMax is the longest step between two bookmarks. A longer one is the change to another clock.
const stepMillisMax = 60_000

// A lag knows how far a cache is behind the cluster. docs/internals/clients.md explains the rules.
type lag struct {
	complete    time.Time // the cache has all changes up to this time
	clockMillis int64     // of the last bookmark
	arrived     time.Time
	aligned     bool
}

// mark handles a bookmark. It may have waited in a buffer, so only the time that has passed at the member counts.
func (l *lag) mark(clockMillis int64) {
	now, step := time.Now(), clockMillis-l.clockMillis
	passed, waited := time.Duration(step)*time.Millisecond, now.Sub(l.arrived)
	l.clockMillis, l.arrived = clockMillis, now
	switch {
	case clockMillis == 0: // the previous release, to which a cluster can return
		l.complete = now
	case step <= 0 || step >= stepMillisMax:
		l.aligned = false
	case !l.aligned && (waited-passed).Abs() < passed/5:
		l.aligned, l.complete = true, now
	default:
		l.complete = l.complete.Add(min(passed, now.Sub(l.complete)))
	}
}
