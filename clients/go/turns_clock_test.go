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
		if time.Sleep(turnMax / 2); isClosed(second.begun) {
			t.Fatal("the time of a call has counted against the turn")
		}
		if time.Sleep(turnMax); !isClosed(second.begun) {
			t.Fatal("a turn without a call has not ended")
		}
		all.leave(second)
	})
}
