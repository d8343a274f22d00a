package dev.synod.cli.values;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.Fence;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --fence}: nothing is written unless all tokens are valid. */
final class Fences {
    // spotless:off
    @Option(names = "--fence", paramLabel = "KIND:NAME:TOKEN",
            description = """
                    A fencing token that must still be valid, such as lock:orders/42:1207 or \
                    election:scheduler:88. Otherwise nothing is changed. Can be repeated.""")
    private List<String> texts = new ArrayList<>();
    // spotless:on

    List<Fence> parsed() {
        List<Fence> fences = new ArrayList<>();
        for (String text : texts) {
            String[] parts = text.split(":", -1);
            ClaimKind kind = switch (parts[0]) {
                case "lock" -> ClaimKind.CLAIM_KIND_LOCK;
                case "election" -> ClaimKind.CLAIM_KIND_ELECTION;
                default -> ClaimKind.CLAIM_KIND_UNSPECIFIED;
            };
            try {
                if (parts.length != 3 || kind == ClaimKind.CLAIM_KIND_UNSPECIFIED) {
                    throw new NumberFormatException();
                }
                fences.add(Fence.newBuilder().setKind(kind).setName(parts[1])
                        .setFencingToken(Long.parseLong(parts[2])).build());
            } catch (NumberFormatException e) {
                throw new CommandException(ExitStatus.USAGE,
                        "--fence is %s; allowed: lock:NAME:TOKEN and election:NAME:TOKEN".formatted(text), e);
            }
        }
        return fences;
    }
}
