package synod_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

func testCaches(t *testing.T, sidecar *synodtest.Sidecar) {
	ctx, direct := t.Context(), sidecar.Client(t)

	t.Run("a blocked function does not delay the cache, and then gets the newest snapshot", func(t *testing.T) {
		sizes := make(chan int)
		cache := must(direct.Cache(ctx, "slow/", func(values map[string]synod.Value) { sizes <- len(values) }))
		defer cache.Close()
		for _, key := range []string{"slow/a", "slow/b", "slow/c"} {
			must(direct.Put(ctx, key, nil))
		}
		eventually(func() bool { return len(must(cache.Values())) == 3 && cache.IsCurrent() })
		equal(t, <-sizes, 0)
		size := <-sizes
		if size == 2 { // readers see a snapshot just before the function can
			size = <-sizes
		}
		equal(t, size, 3)
	})

	t.Run("Changes reports a write between its call and its loop", func(t *testing.T) {
		changes := direct.Changes(ctx, "answer", 0)
		revision := must(direct.Put(ctx, "answer", nil))
		must(direct.Put(ctx, "answer", nil))
		for change, err := range changes {
			is(t, err, nil)
			equal(t, change.Revision, revision)
			break
		}
	})

	t.Run("a start in the future fails Batches and Changes", func(t *testing.T) {
		start := must(direct.Put(ctx, "future", nil)) + 1_000_000
		for _, err := range direct.Batches(ctx, "future", start) {
			hasReason(t, err, "REVISION_FUTURE", "would be skipped")
		}
		for _, err := range direct.Changes(ctx, "future", start) {
			hasReason(t, err, "REVISION_FUTURE", "would be skipped")
		}
	})

	t.Run("a cache outlasts the panic of its function, an outage and a refusal", func(t *testing.T) {
		p, log, token := startProxy(t, sidecar), &logLines{}, filepath.Join(t.TempDir(), "token")
		is(t, os.WriteFile(token, nil, 0o600), nil)
		c := sidecar.Client(t, synod.Endpoint(p.endpoint), synod.TokenFile(token), log.option())
		must(direct.Put(ctx, "cached/a", []byte("1")))
		brief, cancel := context.WithCancel(ctx)
		cache := must(c.Cache(brief, "cached/", func(map[string]synod.Value) { panic("a test") }))
		cancel()
		before := must(cache.Values())
		is(t, second(cache.Get("cached/b")), synod.ErrNotFound)
		hasReason(t, second(cache.Get("a")), "ARGUMENT_INVALID", "prefix")
		log.await("panicked")
		is(t, os.Remove(token), nil)
		p.setDown(false)
		log.await("not current")
		must(direct.Put(ctx, "cached/a", []byte("2")))
		equal(t, cache.IsCurrent(), false)
		equal(t, string(must(cache.Get("cached/a")).Data), "1")
		is(t, os.WriteFile(token, nil, 0o600), nil)
		eventually(cache.IsCurrent)
		equal(t, string(must(cache.Get("cached/a")).Data)+string(before["cached/a"].Data), "21")
		is(t, c.Close(), nil)
		is(t, second(cache.Values()), synod.ErrClosed)
	})
}
