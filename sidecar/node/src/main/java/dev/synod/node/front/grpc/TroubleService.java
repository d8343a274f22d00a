package dev.synod.node.front.grpc;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.ListTroublesRequest;
import dev.synod.admin.v1.ListTroublesResponse;
import dev.synod.member.Member;
import dev.synod.node.access.Access;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.rpc.CallObserver;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tells the operator which jobs and groups of which teams are in trouble. Runs on the event loop. */
final class TroubleService {
    /** An older result is from an earlier time as the leader. */
    private static final Duration FINDINGS_AGE_MAX = Survey.PERIOD.multipliedBy(3);

    private final MemberHost host;
    private final Access access;
    private final RecentRefusals refusals = new RecentRefusals(this::identity, System::nanoTime);
    private final List<Source> sources = new ArrayList<>();

    /** The last result of one survey. */
    private static final class Source {
        private @Nullable TroublesOfTeams found;
        private long foundNanos;
    }

    TroubleService(MemberHost host, Access access) {
        this.host = host;
        this.access = access;
    }

    CallObserver refusals() {
        return refusals;
    }

    /** Returns the passes of a survey, whose findings count when they are complete. */
    Function<StateMachine, Survey.Pass> following(
            BiFunction<StateMachine, TroubleFindings, Survey.Pass> passes) {
        var source = new Source();
        sources.add(source);
        return first -> {
            var findings = new TroubleFindings(first, access);
            Survey.Pass pass = passes.apply(first, findings);
            return new Survey.Pass() {
                @Override
                public boolean readSlice(StateMachine state) {
                    return pass.readSlice(state);
                }

                @Override
                public List<Survey.Sample> samples() {
                    source.found = findings.found();
                    source.foundNanos = System.nanoTime();
                    return pass.samples();
                }
            };
        };
    }

    /** @param surveys those whose passes come from {@link #following} */
    ServerMethodDefinition<?, ?> method(List<Survey> surveys) {
        return ServerMethodDefinition.create(AdminServiceGrpc.getListTroublesMethod(),
                ServerCalls.asyncUnaryCall(
                        (ListTroublesRequest _, StreamObserver<ListTroublesResponse> responses) -> {
                            surveys.forEach(Survey::sample);
                            responses.onNext(response());
                            responses.onCompleted();
                        }));
    }

    private ListTroublesResponse response() {
        Member member = host.loop().member();
        boolean leads = member != null && member.established();
        TroublesOfTeams all = refusals.current();
        boolean isSurveyed = true;
        for (Source source : sources) {
            if (!leads || System.nanoTime() - source.foundNanos > FINDINGS_AGE_MAX.toNanos()) {
                source.found = null;
            }
            if (source.found == null) {
                isSurveyed = false;
            } else {
                all.addAll(source.found);
            }
        }
        return all.response().setSurveyed(isSurveyed).build();
    }

    private String identity(long number) {
        Member member = host.loop().member();
        Session session = member == null ? null : member.state().session(number);
        return session == null ? "" : session.identity();
    }
}
