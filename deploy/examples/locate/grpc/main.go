// A gRPC service that counts the requests for each key in the memory of its owner, and its client (../README.md).
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"syscall"

	synod "synod.dev/synod.git/clients/go"
)

const (
	// The request is a key, and the response a line of text. Both are a StringValue, so no code must be generated.
	serviceName = "example.Counters"
	countMethod = "/" + serviceName + "/Count"
	// Each server registers its address under this prefix.
	registryPrefix = "services/counters/"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	client := synod.New()
	defer client.Close()
	var err error
	switch {
	case len(os.Args) == 3 && os.Args[1] == "serve":
		err = serve(ctx, client, os.Args[2])
	case len(os.Args) > 2 && os.Args[1] == "call":
		err = call(ctx, client, os.Args[2:])
	default:
		log.Fatal("use `serve ADDRESS` or `call KEY...`")
	}
	if err != nil {
		log.Fatal(err)
	}
}
