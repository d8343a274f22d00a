package dev.synod.node.rpc;

import dev.synod.coordination.v1.ErrorReason;
import dev.synod.node.rpc.Errors.Problem;
import dev.synod.node.rpc.Errors.Row;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The errors of the calls with which people steer jobs and groups. */
public final class WorkErrors {
    private WorkErrors() {}

    /** The job does not exist. */
    public static StatusRuntimeException jobNotFound(String name, String namespace) {
        return new Problem(new Row(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_JOB_NOT_FOUND),
                "there is no job %s in the namespace %s; see synodctl job list".formatted(name, namespace))
                .raise();
    }

    /** The state of a job does not allow an action. */
    public static StatusRuntimeException jobRefuses(String name, String why) {
        return new Problem(
                new Row(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_JOB_ACTION_REFUSED),
                "the job %s was not changed: %s".formatted(name, why)).raise();
    }

    /** A job has changed during each attempt to change it. */
    public static StatusRuntimeException jobChanged() {
        return new Problem(new Row(Status.Code.ABORTED, ErrorReason.ERROR_REASON_REVISION_MISMATCH),
                "the job changed during each attempt; stop its clients, or try again").raise();
    }

    /** The group has neither replicas nor a plan. */
    public static StatusRuntimeException groupNotFound(String name, String namespace) {
        return new Problem(new Row(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_GROUP_NOT_FOUND),
                "there is no group %s in the namespace %s; see synodctl group list".formatted(name,
                        namespace))
                .raise();
    }

    /** The state of a group does not allow an action. */
    public static StatusRuntimeException groupRefuses(String name, String why) {
        return new Problem(
                new Row(Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_GROUP_ACTION_REFUSED),
                "the group %s was not changed: %s".formatted(name, why)).raise();
    }

    /** The plan of a group has changed during each attempt to change it. */
    public static StatusRuntimeException groupChanged() {
        return new Problem(new Row(Status.Code.ABORTED, ErrorReason.ERROR_REASON_REVISION_MISMATCH),
                "the plan of the group changed during each attempt; try again").raise();
    }
}
