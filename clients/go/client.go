// Package synod is the client of Synod: locks, elections and small values from a sidecar on localhost.
//
// Every hold has a fencing token, and a context that ends when the hold is lost. The client connects at its
// first call, and again after a failure. All methods may be called from several goroutines.
package synod

import (
	"cmp"
	"context"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
)

const (
	retryDelay = 50 * time.Millisecond
	// The deletion of many keys is one message of a watch.
	messageBytesMax = 20 << 20
)

// Client is a connection to one sidecar. Share it in the whole program.
type Client struct {
	endpoint, namespace, tokenFile, identity string
	ttl, timeout                             time.Duration

	conn    *grpc.ClientConn
	life    context.Context // ends with the error of all later calls
	stop    context.CancelCauseFunc
	opening chan struct{} // full while a session is being opened
	session atomic.Pointer[session]
}

// An Option changes a default of [New].
type Option func(*Client)

// Endpoint sets the sidecar: host:port or unix:///path. The default is $SYNOD_ENDPOINT, or 127.0.0.1:7400.
// Of a list with commas, the client uses the first.
func Endpoint(address string) Option { return func(c *Client) { c.endpoint = address } }

// Namespace sets the namespace of all names. The default is $SYNOD_NAMESPACE, or "default".
func Namespace(name string) Option { return func(c *Client) { c.namespace = name } }

// TokenFile sets the file with the token, which is read for each call. The default is $SYNOD_TOKEN_FILE.
func TokenFile(path string) Option { return func(c *Client) { c.tokenFile = path } }

// Identity sets the name that others see. The default is $POD_NAME, or the host name.
func Identity(name string) Option { return func(c *Client) { c.identity = name } }

// TTL sets how long the holds of a silent client remain: 1 s to 1 h, 10 s by default.
func TTL(d time.Duration) Option { return func(c *Client) { c.ttl = d } }

// Timeout sets how long a call is repeated while the sidecar or a quorum is missing: 30 s by default.
func Timeout(d time.Duration) Option { return func(c *Client) { c.timeout = d } }

// New returns a client without waiting for the sidecar. An invalid option is the error of its first call.
func New(options ...Option) *Client {
	host, _ := os.Hostname()
	c := &Client{
		endpoint:  cmp.Or(os.Getenv("SYNOD_ENDPOINT"), "127.0.0.1:7400"),
		namespace: os.Getenv("SYNOD_NAMESPACE"),
		tokenFile: os.Getenv("SYNOD_TOKEN_FILE"),
		identity:  cmp.Or(os.Getenv("POD_NAME"), host),
		ttl:       10 * time.Second,
		timeout:   30 * time.Second,
		opening:   make(chan struct{}, 1),
	}
	for _, option := range options {
		option(c)
	}
	c.endpoint, _, _ = strings.Cut(c.endpoint, ",")
	c.life, c.stop = context.WithCancelCause(context.Background())
	var err error
	c.conn, err = grpc.NewClient("passthrough:///localhost",
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(c.dial),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: retryDelay, Multiplier: 1.5, MaxDelay: time.Second},
			MinConnectTimeout: c.timeout,
		}),
		// With a fixed window, gRPC sends no pings to measure the bandwidth.
		grpc.WithInitialWindowSize(1<<20), grpc.WithInitialConnWindowSize(1<<20),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(messageBytesMax)))
	if err != nil {
		c.stop(err)
	}
	return c
}

// Close ends all holds and calls, and frees the locks for others at once. Stop their work first.
func (c *Client) Close() error {
	c.stop(ErrClosed)
	c.opening <- struct{}{}
	defer func() { <-c.opening }()
	if s := c.session.Swap(nil); s != nil {
		s.close()
	}
	if c.conn != nil {
		_ = c.conn.Close() // it only fails if it is closed already
	}
	return nil
}

// bound returns a context that also ends when the client is closed.
func (c *Client) bound(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(c.life, func() { cancel(context.Cause(c.life)) })
	return ctx, func(cause error) { stop(); cancel(cause) }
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

// repeat makes attempts until one succeeds, fails for good, may have been applied, or the timeout is over.
func (c *Client) repeat(ctx context.Context, attempt func(ctx context.Context, token string) error) error {
	ctx, cancel := c.bound(ctx)
	defer cancel(nil)
	end := time.Now().Add(c.timeout)
	// An attempt takes about 5 s without a quorum. This only ends an attempt at a sidecar that hangs.
	hung := time.AfterFunc(c.timeout+patience, func() { cancel(c.silent()) })
	defer hung.Stop()
	for {
		if c.life.Err() != nil {
			return c.failure(c.life, c.life.Err())
		}
		token, err := c.token()
		if err == nil {
			err = attempt(ctx, token)
		}
		if err == nil {
			return nil
		}
		failure := c.failure(ctx, err)
		if failure.Code != codes.Unavailable || failure.MaybeApplied || time.Now().After(end) {
			return failure
		}
		if !pause(ctx, retryDelay) {
			return c.failure(ctx, ctx.Err())
		}
	}
}

// pause returns false if the context ends first.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// open returns the current session, or opens one.
func (c *Client) open(ctx context.Context) (s *session, err error) {
	if s = c.session.Load(); s != nil && s.isOpen() {
		return s, nil
	}
	err = c.repeat(ctx, func(ctx context.Context, token string) (err error) {
		select {
		case c.opening <- struct{}{}:
			defer func() { <-c.opening }()
		case <-ctx.Done():
			return ctx.Err()
		}
		if s = c.session.Load(); s == nil || !s.isOpen() {
			if s, err = openSession(ctx, c, token); err == nil {
				c.session.Store(s)
			}
		}
		return err
	})
	return s, err
}
