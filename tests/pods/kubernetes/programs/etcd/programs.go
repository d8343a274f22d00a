//go:build programs

// Package etcd pins the version of etcd.
package etcd

import _ "go.etcd.io/etcd/server/v3"
