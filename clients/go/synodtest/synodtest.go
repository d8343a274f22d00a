// Package synodtest starts a real sidecar for a test, without Kubernetes or Docker.
package synodtest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"sync"
	"testing"

	synod "synod.dev/synod.git/clients/go"
)

// Sidecar is a cluster of one member.
type Sidecar struct {
	// Endpoint is the value for SYNOD_ENDPOINT.
	Endpoint string `json:"endpoint"`
	// HTTPEndpoint is the value for SYNOD_HTTP_ENDPOINT.
	HTTPEndpoint string `json:"httpEndpoint"`

	stop func()
}

// Start runs "synodctl dev --for-test" until the test ends, and returns when the sidecar is ready. It finds
// the program in $SYNODCTL, or on the PATH. The sidecar also ends if the process of the test is killed.
func Start(t testing.TB) *Sidecar {
	t.Helper()
	command := exec.Command(cmp.Or(os.Getenv("SYNODCTL"), "synodctl"), "dev", "--for-test")
	var log bytes.Buffer
	command.Stderr = &log
	in, err := command.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatalf("cannot start synodctl: %v; put it on the PATH, or set SYNODCTL", err)
	}
	sidecar := &Sidecar{stop: sync.OnceFunc(func() {
		_ = in.Close()
		if err := command.Wait(); err != nil {
			t.Errorf("synodctl dev --for-test failed: %v\n%s", err, &log)
		}
	})}
	t.Cleanup(sidecar.stop)
	if err := json.NewDecoder(out).Decode(sidecar); err != nil {
		t.Fatalf("synodctl printed no addresses: %v", err)
	}
	return sidecar
}

// Client returns a new client of the sidecar. When the test ends, the client is closed by force, which frees all its
// holds.
func (s *Sidecar) Client(t testing.TB, options ...synod.Option) *synod.Client {
	client := synod.New(append([]synod.Option{synod.Endpoint(s.Endpoint), synod.TokenFile("")}, options...)...)
	t.Cleanup(func() { _ = client.ForceClose() })
	return client
}

// Stop stops the sidecar before the test ends, so that its clients lose their holds.
func (s *Sidecar) Stop() { s.stop() }
