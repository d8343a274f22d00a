package synod

import (
	"iter"
	"maps"
	"slices"
	"sort"
	"strings"
	"sync"
)

// chunkEntries is the size of a new chunk. A chunk is split when it has twice as many entries.
const chunkEntries = 128

// Snapshot has the values of a [Cache] at one revision. It never changes. All readers share its data, so you must not
// change that either.
type Snapshot struct {
	chunks [][]*Entry // sorted, and not empty. A change copies only this list and one chunk, and shares the others
	size   int
	bound  int // the number of bound keys

	copying sync.Once
	copied  map[string]Value
}

// snapshotOf needs sorted entries.
func snapshotOf(entries []Entry) *Snapshot {
	s, own := &Snapshot{}, make([]*Entry, len(entries))
	for i, entry := range entries {
		own[i] = &entry // a pointer into the list would keep all its values in memory
		s.count(&entry, 1)
	}
	for chunk := range slices.Chunk(own, chunkEntries) {
		s.chunks = append(s.chunks, slices.Clone(chunk))
	}
	return s
}

// Len returns the number of keys.
func (s *Snapshot) Len() int { return s.size }

// Get returns the value of a whole key, and whether the key exists.
func (s *Snapshot) Get(key string) (Value, bool) {
	chunk, index, found := s.find(key)
	if !found {
		return Value{}, false
	}
	return s.chunks[chunk][index].Value, true
}

// All yields the keys in their order, with their values.
func (s *Snapshot) All() iter.Seq2[string, Value] {
	return func(yield func(string, Value) bool) {
		for _, chunk := range s.chunks {
			for _, entry := range chunk {
				if !yield(entry.Key, entry.Value) {
					return
				}
			}
		}
	}
}

// asMap builds the map at its first call.
func (s *Snapshot) asMap() map[string]Value {
	s.copying.Do(func() {
		s.copied = make(map[string]Value, s.size)
		maps.Insert(s.copied, s.All())
	})
	return s.copied
}

func (s *Snapshot) equals(other *Snapshot) bool {
	return slices.EqualFunc(slices.Concat(s.chunks...), slices.Concat(other.chunks...), func(a, b *Entry) bool {
		return a.Key == b.Key && a.Revision == b.Revision && a.Bound == b.Bound && slices.Equal(a.Data, b.Data)
	})
}

// find returns the place that a key has or would get.
func (s *Snapshot) find(key string) (chunk, index int, found bool) {
	if len(s.chunks) == 0 {
		return 0, 0, false
	}
	chunk = max(0, sort.Search(len(s.chunks), func(i int) bool { return s.chunks[i][0].Key > key })-1)
	index, found = slices.BinarySearchFunc(s.chunks[chunk], key, func(entry *Entry, key string) int {
		return strings.Compare(entry.Key, key)
	})
	return chunk, index, found
}

// with returns the snapshot after these changes.
func (s *Snapshot) with(changes []Change) *Snapshot {
	next := &Snapshot{chunks: slices.Clone(s.chunks), size: s.size, bound: s.bound}
	for _, change := range changes {
		at, index, found := next.find(change.Key)
		if len(next.chunks) == 0 {
			next.chunks = [][]*Entry{nil}
		}
		before, added, rest := next.chunks[at][:index], []*Entry{}, next.chunks[at][index:]
		if found {
			next.count(rest[0], -1)
			rest = rest[1:]
		}
		if change.Entry != nil {
			next.count(change.Entry, 1)
			added = append(added, change.Entry)
		}
		switch chunk := slices.Concat(before, added, rest); len(chunk) {
		case 0:
			next.chunks = slices.Delete(next.chunks, at, at+1)
		case 2 * chunkEntries:
			next.chunks = slices.Replace(next.chunks, at, at+1, chunk[:chunkEntries], chunk[chunkEntries:])
		default:
			next.chunks[at] = chunk
		}
	}
	return next
}

func (s *Snapshot) count(entry *Entry, sign int) {
	if s.size += sign; entry.Bound {
		s.bound += sign
	}
}
