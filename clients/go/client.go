// Package synod is the client of Synod: locks, elections, jobs, groups and small values from a sidecar on localhost.
//
// Every hold has a fencing token, and a context that ends when the hold is lost. The client connects at its
// first call, and again after a failure. All methods may be called from several goroutines.
//
// The manual is at https://docs.synod.dev/use/go-client.html.
package synod

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
)

// Client is a connection to one sidecar. Share it in the whole program.
type Client struct {
	endpoint, namespace, tokenFile, identity string
	ttl, timeout                             time.Duration
	logger                                   *slog.Logger

	conn    *lanes
	life    context.Context // ends with the error of all later calls
	stop    context.CancelCauseFunc
	startup *startup // nil if calls do not wait for an agent
	claims  claimQueues
	turns   turns
	reached atomic.Bool             // whether a sidecar has ever answered
	outage  atomic.Pointer[Error]   // why the last session has ended, until the next one is open
	session atomic.Pointer[session] // the newest one

	takesRuns context.Context // ends when Close begins, or with life
	endRuns   context.CancelCauseFunc
	replicas  sync.Map // a *participation for the name of each group
	changing  sync.Map // has the goroutines that are in a call of Update or Transact
	locators  sync.Map // a *locator for each group in which it has located a key

	mu       sync.Mutex
	sessions map[*session]struct{} // also those that have ended, until they are closed
	joins    []join                // its latest replicas
}

// An Option changes a default of [New].
type Option func(*Client)

// Endpoint sets the sidecar: host:port or unix:///path. The default is $SYNOD_ENDPOINT, or 127.0.0.1:7400.
// Of a list with commas, the client uses the first.
func Endpoint(address string) Option { return func(c *Client) { c.endpoint = address } }

// Namespace sets the namespace of all names. The default is $SYNOD_NAMESPACE, or "default" if that is not set. An
// empty name is an error.
func Namespace(name string) Option { return func(c *Client) { c.namespace = name } }

// TokenFile sets the file with the token, which is read for each call. The default is $SYNOD_TOKEN_FILE.
func TokenFile(path string) Option { return func(c *Client) { c.tokenFile = path } }

// Identity sets the name that others see. The default is $POD_NAME, or the host name.
func Identity(name string) Option { return func(c *Client) { c.identity = name } }

// TTL sets how long the holds of a silent client remain: 1 s to 1 h, 10 s by default.
func TTL(d time.Duration) Option { return func(c *Client) { c.ttl = d } }

// Timeout limits a call, which is repeated while the sidecar or a quorum is missing: 30 s by default. The first
// attempt has at least 1 s. It limits a wait or a watch only until the client has reached its sidecar once.
func Timeout(d time.Duration) Option { return func(c *Client) { c.timeout = d } }

// Logger sets where losses, outages and failed campaigns are logged. The default is [slog.Default].
func Logger(logger *slog.Logger) Option { return func(c *Client) { c.logger = logger } }

// New returns a client without waiting for the sidecar. An invalid option is the error of its first call.
func New(options ...Option) *Client {
	host, _ := os.Hostname()
	namespace, isSet := os.LookupEnv("SYNOD_NAMESPACE")
	if !isSet {
		namespace = "default"
	}
	c := &Client{
		endpoint:  cmp.Or(os.Getenv("SYNOD_ENDPOINT"), "127.0.0.1:7400"),
		namespace: namespace,
		tokenFile: os.Getenv("SYNOD_TOKEN_FILE"),
		identity:  cmp.Or(os.Getenv("POD_NAME"), host),
		ttl:       10 * time.Second,
		timeout:   30 * time.Second,
		claims:    claimQueues{rooms: map[claimRoom]places{}, byKind: map[claimKind]*claimQueue{}},
		turns:     turns{queues: map[string]*keyQueue{}},
		sessions:  map[*session]struct{}{},
	}
	mistake := applyOptions(options, c, "an option of New")
	if mistake == nil && c.namespace == "" {
		mistake = invalid("the namespace is empty; give Namespace or SYNOD_NAMESPACE a name, or leave both out to use default")
	}
	c.endpoint, _, _ = strings.Cut(c.endpoint, ",")
	c.life, c.stop = context.WithCancelCause(context.Background())
	c.takesRuns, c.endRuns = context.WithCancelCause(c.life)
	var err error
	c.conn, err = c.newLanes()
	if err = cmp.Or(mistake, err); err == nil {
		c.startup, err = newStartup(c.endpoint)
	}
	if err != nil {
		c.stop(err)
	}
	return c
}

func (c *Client) log() *slog.Logger { return cmp.Or(c.logger, slog.Default()) }

// noteOutage logs the beginning of an outage, or its end for nil. A slow logger must not delay the session.
func (c *Client) noteOutage(why *Error) {
	switch previous := c.outage.Swap(why); {
	case previous == nil && why != nil:
		go c.log().Warn("synod: the client has no session; waiting calls will try again", "error", why)
	case previous != nil && why == nil:
		go c.log().Info("synod: the client has a new session", "endpoint", c.endpoint)
	}
}

func (c *Client) token() (string, error) {
	if c.tokenFile == "" {
		return "", nil
	}
	token, err := os.ReadFile(c.tokenFile)
	if err != nil {
		return "", &Error{Code: codes.Unauthenticated, Reason: "UNAUTHENTICATED", cause: err,
			Message: "cannot read the token: " + err.Error() + "; check SYNOD_TOKEN_FILE"}
	}
	return strings.TrimSpace(string(token)), nil
}

func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.NewOutgoingContext(ctx, metadata.Pairs("authorization", "Bearer "+token))
}

// open returns the current session when it is open. All callers share one attempt to open it.
func (c *Client) open(ctx context.Context, token string) (*session, error) {
	c.mu.Lock()
	if c.life.Err() != nil {
		c.mu.Unlock()
		return nil, closed()
	}
	s := c.session.Load()
	if s == nil || s.life.Err() != nil {
		s = newSession(c)
		c.session.Store(s)
		c.sessions[s] = struct{}{}
		go c.serve(s, token)
	}
	c.mu.Unlock()
	select {
	case <-s.opened:
		return s, nil
	case <-s.life.Done():
		return nil, context.Cause(s.life)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (c *Client) serve(s *session, token string) {
	defer close(s.done)
	if c.outage.Load() != nil {
		pause(c.life, retryDelay) // or each of many waiting calls would open a connection
	}
	s.run(token)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.sessions, s)
}
