// Lease is a replica that uses the leader election of client-go, on the API server of KUBECONFIG.
package main

import (
	"context"
	"flag"
	"os"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"synod.dev/bench/replicas/replica"
)

var ttl = flag.Duration("ttl", 15*time.Second, "the duration of the Lease; the other two times keep their proportion")

func main() { replica.Run(campaign) }

func campaign(ctx context.Context, election, identity string, work func(context.Context)) error {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		return err
	}
	renewDeadline := *ttl * 10 / 15
	lock, err := resourcelock.NewFromKubeconfig(resourcelock.LeasesResourceLock, "default", election,
		resourcelock.ResourceLockConfig{Identity: identity}, config, renewDeadline)
	if err != nil {
		return err
	}
	// Most controllers exit after a loss, and wait for their restart. This one campaigns again at once.
	for ctx.Err() == nil {
		leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock:            lock,
			LeaseDuration:   *ttl,
			RenewDeadline:   renewDeadline,
			RetryPeriod:     *ttl * 2 / 15,
			ReleaseOnCancel: true,
			Callbacks:       leaderelection.LeaderCallbacks{OnStartedLeading: work, OnStoppedLeading: func() {}},
		})
	}
	return nil
}
