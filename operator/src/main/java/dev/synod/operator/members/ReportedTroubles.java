package dev.synod.operator.members;

import com.google.common.util.concurrent.ListenableFuture;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.ListTroublesRequest;
import dev.synod.admin.v1.ListTroublesResponse;
import dev.synod.admin.v1.Trouble;
import dev.synod.operator.plan.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The troubles of all teams, as the members of one cluster report them.
 *
 * @param troubles several members may report the same one
 * @param isSurveyed whether a leader has added what it finds in the state
 * @param isComplete whether all members have responded
 */
public record ReportedTroubles(List<Trouble> troubles, boolean isSurveyed, boolean isComplete) {
    private static final int RESPONSE_BYTES_MAX = 2 << 20;

    /** Asks all members at the same time, for at most {@link MemberAdmin#LOOK_MAX}. */
    static ReportedTroubles read(Channels channels, MemberAdmin.Target target) {
        List<ListenableFuture<ListTroublesResponse>> asked = new ArrayList<>();
        boolean isComplete = true;
        for (Slot slot : target.hosts().keySet()) {
            try {
                asked.add(AdminServiceGrpc.newFutureStub(channels.to(target, slot))
                        .withDeadlineAfter(MemberAdmin.LOOK_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .withMaxInboundMessageSize(RESPONSE_BYTES_MAX)
                        .listTroubles(ListTroublesRequest.getDefaultInstance()));
            } catch (MemberException e) {
                isComplete = false; // the status of the cluster reports such a member
            }
        }
        List<Trouble> troubles = new ArrayList<>();
        boolean isSurveyed = false;
        for (ListenableFuture<ListTroublesResponse> answer : asked) {
            try {
                ListTroublesResponse response = answer.get();
                troubles.addAll(response.getTroublesList());
                isSurveyed |= response.getSurveyed();
            } catch (ExecutionException e) {
                isComplete = false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new ReportedTroubles(List.of(), false, false);
            }
        }
        return new ReportedTroubles(troubles, isSurveyed, isComplete);
    }
}
