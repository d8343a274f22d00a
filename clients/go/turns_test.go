package synod

import "testing"

// IsReading lets the tests of the package synod_test wait until a goroutine has begun its read.
func IsReading(tx *Tx) (is bool) {
	_ = tx.step(func() error { is = tx.unfinished > 0; return nil })
	return is
}

func TestTurnsBeginInTheOrderOfArrivalAndLeaveNothingBehind(t *testing.T) {
	all := &turns{queues: map[string]*keyQueue{}}
	first := all.join([]string{"a"})
	first.timer.Stop()
	cancelled, both, last := all.join([]string{"a"}), all.join([]string{"a", "b"}), all.join([]string{"b"})
	if all.leave(cancelled); isClosed(both.begun) || isClosed(last.begun) {
		t.Fatal("a turn has begun before an earlier one has ended")
	}
	if all.leave(first); !isClosed(both.begun) {
		t.Fatal("the next turn has not begun")
	}
	if all.leave(both); !isClosed(last.begun) {
		t.Fatal("the last turn has not begun")
	}
	if all.leave(last); len(all.queues) > 0 {
		t.Fatalf("got the queues %v", all.queues)
	}
}
