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
		for _, step := range []struct {
			seconds     time.Duration
			clockMillis int64
			want        bool
		}{{0, 1000, true}, {4, 1500, true}, {4, 2000, false}, {0, 9000, true}, {6, 9500, false}, {0, 7, true}} {
			time.Sleep(step.seconds * time.Second)
			k.mark(step.clockMillis)
			if k.show(values, 1); k.IsCurrent() != step.want {
				t.Fatalf("IsCurrent is %v after %+v", !step.want, step)
			}
		}
		if time.Sleep(currentMax); k.IsCurrent() {
			t.Fatal("the cache is current without a message")
		}
	})
}
