module synod.dev/godoc

go 1.27
