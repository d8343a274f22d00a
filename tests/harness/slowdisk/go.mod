module synod.dev/tests/slowdisk

go 1.27
