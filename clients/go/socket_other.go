//go:build !linux

package synod

func fileID(string) (device, inode int64) { return 0, 0 }
