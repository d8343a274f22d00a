package synod

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestATurnOutlastsASlowCallButNotASlowFunction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := &turns{queues: map[string]*keyQueue{}}
		first, second := all.join([]string{"a"}), all.join([]string{"a"})
		ended := all.call(first)
		time.Sleep(time.Minute)
		ended()
		if time.Sleep(turnLimitMin / 2); isClosed(second.begun) {
			t.Fatal("the time of a call has counted against the turn")
		}
		if time.Sleep(turnLimitMin); !isClosed(second.begun) {
			t.Fatal("a turn without a call has not ended")
		}
		all.leave(second)
	})
}

func TestEachSlowFunctionDoublesTheTimeOfTheNextTurnsUpToALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := &turns{queues: map[string]*keyQueue{}}
		all.join([]string{"a"})
		for _, seconds := range []time.Duration{1, 2, 4, 8, 16, 16} {
			next, began := all.join([]string{"a"}), time.Now()
			if <-next.begun; time.Since(began) != seconds*time.Second {
				t.Fatalf("a turn has lasted %v, want %d s", time.Since(began), seconds)
			}
		}
	})
}
