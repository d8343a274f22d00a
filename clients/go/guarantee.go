package synod

import "time"

// moment is a reading of two clocks: the monotonic one may stop while the machine sleeps, and the time of day may jump.
type moment struct{ steady, wall time.Time }

func now() moment {
	t := time.Now()
	return moment{steady: t, wall: t.Round(0)}
}

func (m moment) add(d time.Duration) moment { return moment{m.steady.Add(d), m.wall.Add(d)} }

// guarantee counts how long the holds of one session are guaranteed (docs/use/guarantees.md).
type guarantee struct {
	margin   time.Duration
	pings    []moment // when the unanswered pings were sent
	answered int64    // the sequence number before that of pings[0]
	until    moment
}

func newGuarantee(ttl time.Duration) guarantee { return guarantee{margin: ttl / 20} }

// ping returns the sequence number of a ping that is sent at this moment or later.
func (g *guarantee) ping(at moment) int64 {
	g.pings = append(g.pings, at)
	return g.answered + int64(len(g.pings))
}

// pong counts from when the ping was sent, because the pong may be old. It reports whether the guarantee is longer now.
func (g *guarantee) pong(sequence int64, guaranteed time.Duration) bool {
	count := sequence - g.answered
	if count < 1 || count > int64(len(g.pings)) {
		return false
	}
	until := g.pings[count-1].add(guaranteed - g.margin)
	g.pings, g.answered = g.pings[count:], sequence
	if !until.steady.After(g.until.steady) {
		return false
	}
	g.until = until
	return true
}

func (g *guarantee) left(at moment) time.Duration {
	return max(0, min(g.until.steady.Sub(at.steady), g.until.wall.Sub(at.wall)))
}
