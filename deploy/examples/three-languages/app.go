package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strconv"
	"time"

	synod "synod.dev/synod.git/clients/go"
)

func main() {
	c := synod.New()
	increment := func(ctx context.Context, h *synod.Hold) error {
		count := 0
		stored, err := c.Get(ctx, "counter")
		if err == nil {
			count, err = strconv.Atoi(string(stored.Data))
		}
		if err != nil && !errors.Is(err, synod.ErrNotFound) {
			return err
		}
		if _, err := c.Put(ctx, "counter", []byte(strconv.Itoa(count+1)), synod.WhileHeld(h)); err != nil {
			return err
		}
		fmt.Println("Go counted to", count+1, "with the token", h.Token())
		return nil
	}
	for {
		if err := c.WithLock(context.Background(), "counter", increment); err != nil {
			log.Fatal(err)
		}
		time.Sleep(time.Second)
	}
}
