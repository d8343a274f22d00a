package synod

import "syscall"

func fileID(path string) (device, inode int64) {
	var file syscall.Stat_t
	if syscall.Stat(path, &file) != nil {
		return 0, 0
	}
	return int64(file.Dev), int64(file.Ino)
}
