package synod

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSnapshotsFollowAMapAndNeverChange(t *testing.T) {
	random, model, s := rand.New(rand.NewPCG(1, 2)), map[string]int64{}, snapshotOf(nil)
	kept := map[*Snapshot]map[string]int64{}
	for revision := int64(1); revision <= 30_000; revision++ {
		change := Change{Key: fmt.Sprint(random.IntN(1000))}
		if delete(model, change.Key); revision/10_000%2 == 0 && random.IntN(4) > 0 { // it grows, empties, and grows
			change.Entry = &Entry{Key: change.Key, Value: Value{Revision: revision}, Bound: true}
			model[change.Key] = revision
		}
		if s = s.with([]Change{change}); revision%500 == 0 {
			kept[s] = maps.Clone(model)
		}
	}
	for s, model := range kept {
		var keys []string
		for key, value := range s.All() {
			if found, _ := s.Get(key); found.Revision != model[key] || value.Revision != model[key] {
				t.Fatalf("%s has the revision %d, want %d", key, found.Revision, model[key])
			}
			keys = append(keys, key)
		}
		if !slices.Equal(keys, slices.Sorted(maps.Keys(model))) || s.Len() != len(model) || s.bound != len(model) {
			t.Fatalf("got the keys %v, want those of %v", keys, model)
		}
	}
}
