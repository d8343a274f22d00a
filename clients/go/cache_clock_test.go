package synod

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestACacheIsNotCurrentWhileItReadsOldMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &Cache{client: &Client{life: t.Context()}, life: t.Context(), changed: make(chan struct{})}
		values := snapshotOf(nil)
		k.snapshot.Store(values)
		k.lag = lag{complete: time.Now()}
		const first, second = 1 << 50, 1 << 51 // the origins of two members
		for _, step := range []struct {
			seconds     time.Duration
			clockMillis int64
			want        bool
		}{
			{7, first, false}, {0, first + 1000, false}, // late from the start
			{1, first + 2000, true},                                                    // at the pace of the member
			{4, first + 2500, true}, {4, first + 6500, true}, {4, first + 7000, false}, // falls behind
			{1, first + 8000, false}, // keeps its distance
			{0, first + 15000, true}, // has caught up
			{6, second, false}, {1, second + 1000, true},
			{6, 0, true}, // without a clock
		} {
			time.Sleep(step.seconds * time.Second)
			k.lag.mark(step.clockMillis)
			if k.show(values, 1); k.IsCurrent() != step.want {
				t.Fatalf("IsCurrent is %v after %+v", !step.want, step)
			}
		}
		if time.Sleep(currentMax); k.IsCurrent() {
			t.Fatal("the cache is current without a message")
		}
	})
}
