package dev.synod.admin.failure;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CallFailureTest {
    /** An agent repeats a request whose answer was lost, and the second attempt may be refused. */
    @ParameterizedTest
    @CsvSource({"ABORTED, false, NO", "ABORTED, true, UNAVAILABLE", "PERMISSION_DENIED, false, DENIED",
        "PERMISSION_DENIED, true, UNAVAILABLE"})
    void onlyARequestWithoutAnEffectHasTheStatusOfARefusal(Code code, boolean maybe, ExitStatus status) {
        ErrorInfo info = ErrorInfo.newBuilder().setReason("REFUSED")
                .putMetadata("maybe_applied", String.valueOf(maybe)).build();

        CallFailure failure = CallFailure.of(StatusProto.toStatusRuntimeException(
                Status.newBuilder().setCode(code.getNumber()).addDetails(Any.pack(info)).build()));

        assertThat(failure.status()).isEqualTo(status);
        assertThat(failure.message().endsWith(CallFailure.MAYBE)).isEqualTo(maybe);
    }
}
