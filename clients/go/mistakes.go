package synod

import (
	"bytes"
	"runtime"
)

// applyOptions runs the options of a call. One that is nil is an error, because the program has lost what it meant.
func applyOptions[T any, O ~func(*T)](options []O, to *T, kind string) (err error) {
	for _, option := range options {
		if option == nil {
			err = invalid("%s is nil; set it, or leave it out", kind)
		} else {
			option(to)
		}
	}
	return err
}

func noFunction(call string) error { return invalid("%s got nil as its function; pass one", call) }

// holdOf returns nil for a grant that no client has made, such as the result of a failed call.
func holdOf(grant Grant) *Hold {
	// A type that embeds a nil grant has the method too, and only calling it can tell.
	defer func() { _ = recover() }()
	if h := grant.own(); h.session != nil {
		return h
	}
	return nil
}

// goroutine returns the number of this goroutine. The functions of Update and Transact get no context, so nothing else
// can tell a call inside them from a call of another goroutine.
func goroutine() string {
	var trace [32]byte // begins with "goroutine 17 "
	return string(bytes.Fields(trace[:runtime.Stack(trace[:], false)])[1])
}
