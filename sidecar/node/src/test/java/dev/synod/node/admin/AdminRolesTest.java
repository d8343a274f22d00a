package dev.synod.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.v1.AdminServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class AdminRolesTest {
    /** A new method needs a row here, and a thought: whoever looks needs the role of a member, not more. */
    @Test
    void everyMethodIsClassifiedAsReadingOrChanging() {
        Map<Boolean, Set<String>> methods = AdminServiceGrpc.getServiceDescriptor().getMethods()
                .stream().collect(Collectors.partitioningBy(
                        method -> AdminRoles.isLooking(method.getFullMethodName()),
                        Collectors.mapping(MethodDescriptor::getBareMethodName, Collectors.toSet())));

        assertThat(methods.get(true)).containsExactlyInAnyOrder("GetStatus", "ConfirmStatus", "GetDigest",
                "StreamBackup", "GetMetrics", "ListTroubles");
        assertThat(methods.get(false)).containsExactlyInAnyOrder("Format", "Activate", "Reconfigure",
                "AddObserver", "RemoveObserver", "RaiseLevel", "TransferLeadership",
                "InstallCertificate", "RequestCertificate", "ImportNodes");
    }
}
