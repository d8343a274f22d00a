package synod

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"sync"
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

// warned has an element for each warning and each line of the program that has caused it.
var warned sync.Map

// warnOnce reports a doubtful argument that earlier releases accept, once for each place in the program.
func (c *Client) warnOnce(message string) {
	callers := make([]uintptr, 16)
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)])
	frame, more := frames.Next()
	for more && strings.HasPrefix(frame.Function, reflect.TypeFor[Client]().PkgPath()+".") {
		frame, more = frames.Next()
	}
	place := fmt.Sprintf("%s:%d", frame.File, frame.Line)
	if _, isKnown := warned.LoadOrStore(place+message, nil); !isKnown {
		c.log().Warn(message, "place", place)
	}
}
