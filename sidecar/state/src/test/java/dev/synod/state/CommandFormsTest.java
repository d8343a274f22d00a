package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeOperation;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Logs and other members contain encoded commands, so their bytes must never change. A new command is added
 * here with its bytes; the others stay as they are.
 */
final class CommandFormsTest {
    private static final Request REQUEST = new Request(1, 2, 2);
    private static final String REQUEST_HEX = "0100000000000000" + "0200000000000000" + "0200000000000000";
    private static final Bytes HASH = Bytes.of(new byte[Limits.SECRET_HASH_BYTES]);
    private static final String HASH_HEX = "20000000" + "00".repeat(Limits.SECRET_HASH_BYTES);
    private static final Bytes VALUE = Bytes.of(new byte[] {'v'});
    private static final Ballot TERM = new Ballot(1, 2, 3);
    private static final String TERM_HEX = "01000000" + "0200000000000000" + "03000000";

    private final TreeSet<Integer> seen = new TreeSet<>();

    @Test
    void theBytesOfEachCommandNeverChange() {
        assertForm("00 e8030000 010069 01000000 010061 010062" + HASH_HEX,
                new Command.OpenSession(1_000, "i", List.of(new Label("a", "b")), HASH));
        assertForm("01 0500000000000000" + HASH_HEX, new Command.AttachSession(5, HASH));
        assertForm("02 0500000000000000", new Command.CloseSession(5));
        assertForm("03 0500000000000000 0600000000000000" + TERM_HEX, new Command.ExpireSession(5, 6, TERM));
        assertForm("04" + TERM_HEX, new Command.LeaderEstablished(TERM));
        assertForm("05" + REQUEST_HEX + "01006c 01006f 02 04000000 01",
                new Command.AcquireLock(REQUEST, "l", "o", LockMode.PERMIT, 4, true));
        assertForm("06" + REQUEST_HEX + "01006c 01006f", new Command.CancelLock(REQUEST, "l", "o"));
        assertForm("07" + REQUEST_HEX + "01006c 01006f 0700000000000000",
                new Command.ReleaseLock(REQUEST, "l", "o", 7));
        assertForm("08" + REQUEST_HEX + "01006c 0700000000000000 010072",
                new Command.BreakLock(REQUEST, "l", 7, "r"));
        assertForm("09" + REQUEST_HEX + "010065 010063 01000000 76",
                new Command.Campaign(REQUEST, "e", "c", VALUE));
        assertForm("0a" + REQUEST_HEX + "010065 010063 0700000000000000 01000000 76",
                new Command.Proclaim(REQUEST, "e", "c", 7, VALUE));
        assertForm("0b" + REQUEST_HEX + "010065 010063", new Command.Resign(REQUEST, "e", "c"));
        assertForm("0c" + REQUEST_HEX + "010065 010063 0700000000000000",
                new Command.TransferLeadership(REQUEST, "e", "c", 7));
        assertForm("0d" + REQUEST_HEX
                + "03000000 00 01006b 02 02 0800000000000000 01 01006b 03 01000000 76 02 01006b 01"
                + "02000000 00 01006b 01000000 76 0500000000000000 01 010061 010062"
                + "01000000 02 01006b 02006b00 09000000 01"
                + "01000000 01 010065 0700000000000000",
                new Command.Commit(REQUEST,
                        List.of(new Compare.OfNumber("k", Compare.Target.VERSION, Compare.Relation.LESS, 8),
                                new Compare.OfValue("k", Compare.Relation.GREATER, VALUE),
                                new Compare.Exists("k", true)),
                        List.of(new Operation.Put("k", VALUE, 5),
                                new Operation.Delete(new KeyRange("a", "b"))),
                        List.of(new Operation.Range(KeyRange.of("k"), 9, true)),
                        List.of(new Fence(Domain.ELECTION, "e", 7))));
        assertForm("0d" + REQUEST_HEX + "01000000 03 010061 010062 0800000000000000" + "00000000".repeat(3),
                new Command.Commit(REQUEST, List.of(new Compare.Unchanged(new KeyRange("a", "b"), 8)),
                        List.of(), List.of(), List.of()));
        assertForm("0e 0700000000000000", new Command.Compact(7));
        assertForm("0f 0100000000000000 0200000000000000", new Command.NewEra(new UUID(1, 2)));
        assertForm("10 0500000000000000 0600000000000000 01006c 01006f 0700000000000000",
                new Command.WithdrawLock(5, 6, "l", "o", 7));
        assertForm("11 0500000000000000 0600000000000000 0700000000000000 01000000 02006970 010061"
                + "01000000 05000000"
                + "00 02002f61 01 01000000 76 00 01000000 1f000000 010078 010079 02000000 ffffffffffffffff"
                + "01 02002f61 04000000 02 02002f61 00 ffffffff 03 02002f61 01 07000000 04 02002f61 08000000",
                new TreeCommand.ChangeTree(5, 6, 7, List.of(new AuthId("ip", "a")), List.of(List.of(
                        new TreeOperation.Create("/a", VALUE, List.of(new Acl(Acl.ALL, "x", "y")), 2, -1),
                        new TreeOperation.Delete("/a", 4), new TreeOperation.SetData("/a", null, -1),
                        new TreeOperation.SetAcl("/a", Acls.OPEN, 7), new TreeOperation.Check("/a", 8))))
                        .asCommand());
        assertForm("12 0700000000000000", new TreeCommand.SetTreeClock(7).asCommand());
        assertForm("13 02002f61 0700000000000000", new TreeCommand.PruneTree("/a", 7).asCommand());
        assertForm("14 0600000000000000 01000000 02002f62 01000000 09 02002f61 05000000 0700000000000000",
                new TreeCommand.PlantTree(new TreeImport(6, List.of("/b"),
                        List.of(new TreeElement.OfFamily("/a", 5, 7)))).asCommand());
        assertForm("15 0300000000000000 01000000 02002f62 04000000"
                + "0600000000000000 01000000 02002f62 01000000 09 02002f61 05000000 0700000000000000",
                new TreeCommand.ImportTree(new TreeImport(6, 3, List.of(new TreeImport.Known("/b", 4)),
                        List.of("/b"), List.of(new TreeElement.OfFamily("/a", 5, 7)))).asCommand());

        assertThat(seen).containsExactlyElementsOf(IntStream.range(0, 256)
                .filter(number -> StoreRegistry.ALL.commandType(number) != null).boxed().toList());
    }

    private void assertForm(String hex, Command command) {
        Bytes bytes = CommandCodec.encode(command);
        assertThat(HexFormat.of().formatHex(bytes.array())).isEqualTo(hex.replace(" ", ""));
        assertThat(CommandCodec.decode(bytes, StoreRegistry.ALL)).isEqualTo(command);
        seen.add(bytes.at(0) & 0xFF);
    }
}
