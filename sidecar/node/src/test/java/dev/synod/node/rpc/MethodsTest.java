package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.node.access.Access;
import dev.synod.node.access.CallCheck;
import dev.synod.node.access.CallRule;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Needs;
import dev.synod.node.access.Rights;
import dev.synod.node.access.Verb;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.repository.Repository;
import dev.synod.state.SessionKey;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MethodsTest {
    private static final Pattern VERB = Pattern.compile("`([a-z]+)`");

    @TempDir private Path folder;

    /** Every method that a member offers to applications, except for health and reflection. */
    private static List<MethodDescriptor<?, ?>> methods() {
        try (var served = new ServedCoordinator()) {
            List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
            for (var service : served.api.services()) {
                if (!service.getServiceDescriptor().getName().startsWith("grpc.")) {
                    methods.addAll(service.getServiceDescriptor().getMethods());
                }
            }
            methods.addAll(served.api.callStreams(ServedApi.Trust.TOKEN).getServiceDescriptor().getMethods());
            return methods;
        }
    }

    private static List<Method> withRights() {
        return Methods.all().stream().filter(method -> method.kind() != CallKind.PUBLIC).toList();
    }

    @Test
    void theTableHasExactlyTheMethodsThatAreServed() {
        assertThat(withRights())
                .containsExactlyInAnyOrderElementsOf(methods().stream().map(Methods::of).toList());
    }

    @Test
    void aServiceWithAnUndeclaredMethodPreventsTheStart() {
        var services = List.of(new AdminServiceGrpc.AdminServiceImplBase() {}.bindService());

        assertThatThrownBy(() -> Methods.declared(services)).hasMessageContaining("AdminService/")
                .hasMessageContaining("is not declared");
    }

    @Test
    void aMethodIsRepeatedByItsRequestIdIfItHasOne() {
        for (MethodDescriptor<?, ?> method : methods()) {
            var request =
                    (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
            var id = request.getDescriptorForType().findFieldByName("request");

            assertThat(Methods.of(method).repetition() == Method.Repetition.BY_REQUEST_ID)
                    .as(method.getFullMethodName())
                    .isEqualTo(id != null && request.getField(id) instanceof Request);
        }
    }

    /** Uses an empty request. Other tests cover rights that depend on fields. */
    @Test
    void theDescriptionOfARuleNamesTheVerbsThatItRequires() {
        for (MethodDescriptor<?, ?> method : methods()) {
            CallRule rule = Methods.of(method).rights();
            Message request = (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller())
                    .getMessagePrototype();
            Needs needs = new Needs();
            needs.begin(Rights.NONE);

            rule.needs().accept(request, needs);

            List<String> words = VERB.matcher(rule.words()).results().map(found -> found.group(1)).toList();
            for (Verb verb : Verb.values()) {
                if (needs.include(verb)) {
                    assertThat(words).as(rule.method()).contains(verb.word());
                }
            }
            assertThat(needs.denied() == null).as(rule.method())
                    .isEqualTo(rule.words().startsWith("a known name") || rule.method().endsWith("/Commit"));
        }
    }

    /** Run with {@code -Dsynod.golden=write} to write the table again. */
    @Test
    void thePageOnAccessHasTheTable() throws Exception {
        Map<String, List<String>> callsByNeeds = new LinkedHashMap<>();
        for (Method method : withRights()) {
            CallRule rule = method.rights();
            callsByNeeds.computeIfAbsent(rule.words(), _ -> new ArrayList<>()).add("`" + rule.method() + "`");
        }
        var table = new StringBuilder("| Call | Needs |\n|---|---|\n");
        callsByNeeds.forEach(
                (needs, calls) -> table.append("| %s | %s |\n".formatted(String.join(", ", calls), needs)));
        Path page = Repository.path("docs", "operate", "access.md");
        String text = Files.readString(page);
        String begin = "<!-- calls -->\n";
        int from = text.indexOf(begin) + begin.length();
        int to = text.indexOf("<!-- end of calls -->");
        if ("write".equals(System.getProperty("synod.golden"))) {
            Files.writeString(page, text.substring(0, from) + table + text.substring(to));
            return;
        }
        assertThat(text.substring(from, to)).isEqualTo(table.toString());
    }

    @Test
    void theLogNamesTheSessionThatWasClosedButNeverAKey() {
        CallCheck check = Methods.of(SessionServiceGrpc.getCloseSessionMethod()).check(Access.toAll(null));
        var close = CloseSessionRequest.newBuilder().setForce(true);

        assertThat(check.names(close.setSessionId(17).build())).isEqualTo("session 17");
        assertThat(check.names(close.setSessionId(SessionKey.LEAST + 17).build())).isEqualTo("*");
    }

    @Test
    void aCallThatIsAllowedCostsNoMemory() throws Exception {
        Caller app = Caller.container("app");
        Path rules = Files.writeString(folder.resolve("rules"), "container:app hold,read default/jobs/\n");
        CallCheck check =
                Methods.of(LockServiceGrpc.getAcquireLockMethod()).check(Access.of(null, null, rules));
        Message request = AcquireLockRequest.newBuilder().setName("jobs/nightly").build();
        assertThat(check.denial(app, request)).isNull();

        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 100_000; i++) {
            check.denial(app, request);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
    }
}
