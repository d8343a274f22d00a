package synod

import (
	"fmt"
	"testing"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

func TestClaimsOfOneKindLeaveRoomForOthers(t *testing.T) {
	lock := func(name string) *pb.HoldRequest_Hold {
		return &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Lock{Lock: name}}
	}
	set := func(names ...string) *pb.HoldRequest_Hold {
		return &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Locks{Locks: &pb.HoldRequest_LockSet{Names: names}}}
	}
	c := New()
	defer c.Close()
	// getsPlace keeps the place until the test ends.
	getsPlace := func(request *pb.HoldRequest_Hold) bool {
		result := make(chan bool, 2)
		go func() {
			result <- c.claims.inTurn(t.Context(), request, 1, func() { result <- true; <-t.Context().Done() })
		}()
		return <-result
	}
	for i := range claimsMax + 1 {
		if getsPlace(lock(fmt.Sprint(i))) != (i < claimsMax) {
			t.Fatalf("the limit does not apply to the lock %d", i)
		}
	}
	for i := range claimsOfNameMax + 1 {
		if getsPlace(set("hot", fmt.Sprint("other/", i))) != (i < claimsOfNameMax) {
			t.Fatalf("the set %d does not queue by its first name", i)
		}
	}
	for i := range claimsOfNameMax + 1 {
		shared := set("hot", fmt.Sprint("other/", i))
		if shared.Shared = true; !getsPlace(shared) {
			t.Fatalf("the shared set %d waits for other sets", i)
		}
	}
	if !getsPlace(keyRequest("key", nil)) || !getsPlace(set("cold", "other/0")) {
		t.Fatal("an unrelated claim waits in the client")
	}
}
