package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.testkit.TestCluster;
import dev.synod.testkit.TestMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a mistake, a user gets one line on standard error, and a script gets the right exit status. The tests
 * use a working member, one without a quorum, and ports that no program uses.
 *
 * <p>In the command lines, quotes group words, and names in braces are replaced by values that are known only
 * at run time. The expected message is a list of parts, separated by bars.
 */
@Tag("whole")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT) // many commands wait for a second
final class UserErrorsTest {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    @TempDir static Path folder;

    private final List<TestCluster> clusters = new ArrayList<>();
    private Map<String, String> known = Map.of();

    @BeforeAll
    void start() throws Exception {
        clusters.add(TestCluster.start(1));
        clusters.add(TestCluster.start(3));
        TestMember whole = clusters.getFirst().member(0);
        TestMember alone = clusters.getLast().member(0);
        clusters.getLast().member(1).kill();
        clusters.getLast().member(2).kill();
        await().atMost(Duration.ofMinutes(2))
                .until(() -> Run.of("kv", "get", "a", "--timeout", "1s", "--endpoint", alone.endpoint()).err()
                        .contains("the cluster has no quorum"));
        String here = whole.endpoint();
        Path token = folder.resolve("token");
        for (int i = 0; i < 2; i++) {
            Run.of("lock", "run", "fenced", "--endpoint", here, "--timeout", "30s", "--", "sh", "-c",
                    "[ -e " + token + " ] || echo $SYNOD_FENCING_TOKEN > " + token);
        }
        known = Map.of("here", here,
                "admin", whole.adminEndpoint(),
                "http", whole.httpEndpoint(),
                "alone", alone.endpoint(),
                "admin-alone", alone.adminEndpoint(),
                "nobody", "127.0.0.1:" + Run.freePort(),
                "stale", Files.readString(token).strip(),
                "long-name", "n".repeat(257),
                "token", token.toString(),
                "folder", folder.toString());
    }

    @AfterAll
    void stop() {
        clusters.forEach(TestCluster::close);
    }

    private String filled(String text) {
        String filled = text;
        for (Map.Entry<String, String> each : known.entrySet()) {
            filled = filled.replace('{' + each.getKey() + '}', each.getValue());
        }
        return filled;
    }

    private Run run(String line) {
        return Run.of(words(line));
    }

    private Object[] words(String line) {
        List<Object> words = new ArrayList<>();
        for (Matcher word = WORD.matcher(filled(line)); word.find();) {
            @Nullable
            String quoted = word.group(1);
            words.add(quoted != null ? quoted : word.group(2));
        }
        return words.toArray();
    }

    private void assertSaid(String line, int status, String said) {
        assertSaid(run(line), status, said);
    }

    private void assertSaid(Run run, int status, String said) {
        assertThat(run.status()).as(run.err()).isEqualTo(status);
        assertThat(run.err()).startsWith("synodctl: ").endsWith("\n").hasLineCount(1)
                .doesNotContain("Exception", "io.grpc", "io exception", "CallOptions", "a bug");
        for (String part : said.split("\\|", -1)) {
            assertThat(run.err()).contains(filled(part.strip()));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "kv put a b --bogus                                  ; Unknown option: '--bogus' | kv put --help",
        "kv put                                              ; 'KEY', 'VALUE' | kv put --help",
        "bogus                                               ; Unknown command: 'bogus' | synodctl --help",
        "kv put a b --if-revision ''                         ; --if-revision | '' is not a long",
        "kv put a b --if-revision 1 --if-revision 2          ; --if-revision | only once",
        "kv put a b --fence ''                               ; --fence is empty",
        "kv txn --if '' --put a=b                            ; --if is empty",
        "kv put a -hello                                     ; write -- before such an argument",
        "lock -n other --wait 1s break a --reason x          ; Unknown option: '--wait'",
        "lock X -- true                                      ; Unknown command: 'X' | lock --help",
        "volume verify ''                                    ; the argument DIR is empty",
        "job                                                 ; Missing required subcommand | job --help",
        "kv get a b                                          ; Unexpected argument: 'b' | kv get --help",
        "--endpoint x status                                 ; --endpoint x is for | --admin HOST:PORT",
        "session close abc                                   ; 'abc' is not a long",
        "kv get a --timeout soon                             ; 'soon' is not a duration | such as 250ms",
        "kv get a --timeout 0s                               ; --timeout is 0",
        "lock run                                            ; the name of the lock is missing",
        "lock run a; there is no command to run | write it after --",
        "lock run a --wait soon -- true                      ; 'soon' is not a duration | such as 250ms",
        "lock run a --permits 70000 -- true                  ; --permits is 70000 | 1 to 65536",
        "lock run a --shared --permits 2 -- true ; --shared and --permits cannot be used together",
        "lock break a                                        ; '--reason=TEXT'",
        "election run --id x                                 ; the name of the election is missing",
        "kv put a b --fence lock:1                           ; --fence is lock:1 | lock:NAME:TOKEN",
        "kv get a --endpoint 'x y'; the endpoint is 'x y' | host:port and unix:///path",
        "lock run a --endpoint 'x y' -- true; the endpoint is 'x y' | host:port and unix:///path",
        "status --admin 'x y'                                ; the admin port is 'x y' | host:port",
        "status --tls-cert cert.pem; --tls-cert, --tls-key and --tls-ca must be given together",
        "backup -o b; Unknown option: '-o' | backup --help",
        "backup                                              ; -f=FILE | --into=DIR | backup --help",
        "backup -f a --into b; mutually exclusive | backup --help",
        "backup -f a --keep 3; --keep needs --into",
        "backup --into {folder} --keep 0; --keep is 0 | 1 to 10000",
        "demo --rounds -1                                    ; --rounds is -1 | 0, for no limit",
        "dev                                                 ; nothing to run | -f | --",
        "dev --publish --members 127.0.0.1:1                 ; --publish | --members | use one",
    })
    void anInvalidCommandLineExitsWith64(String line, String said) {
        assertSaid(line, 64, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "lock run 'a b' --endpoint {here} -- true            ; the name of the lock is | a b | allowed: one",
        "lock run {long-name} --endpoint {here} -- true; the name of the lock is | of 257 characters |"
                + " at most 256",
        "election run 'a b' --endpoint {here} -- true; the name of the election is | a b | allowed: one",
        "election run a --id '' --endpoint {here} -- true    ; --id is empty",
        "lock run a -n x/y --endpoint {here} -- true         ; the namespace | x/y | one name without a /",
        "lock run a --ttl 1ms --endpoint {here} -- true      ; ttl is 1 ms | allowed: 1000 to 3600000 ms",
        "kv get 'a b' --endpoint {here}                      ; a b | is not a valid name | NAME_INVALID",
        "kv get {long-name} --endpoint {here}; is not a valid name | 1 to 256 characters | NAME_INVALID",
        "kv get a -n x/y --endpoint {here}                   ; x/y | NAME_INVALID",
        "kv put a b --if-revision -1 --endpoint {here}       ; -1 | allowed: 0 and more",
        "lock show 'a b' --endpoint {here}                   ; a b | NAME_INVALID",
        "election show 'a b' --endpoint {here}               ; a b | NAME_INVALID",
        "lock run a --endpoint {here} -- ./nothing           ; ./nothing | cannot be run",
    })
    void anInvalidNameOrNumberExitsWith64(String line, String said) {
        assertSaid(line, 64, said);
    }

    /** Without the check, each of these lines would reach the member, and most would succeed. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "kv put slip b --namespace ''                        ; --namespace is empty",
        "kv delete slip -n=                                  ; --namespace is empty",
        "kv put slip b --token-file ''                       ; --token-file is empty",
        "kv txn --else-put slip=b                            ; there is no --if",
        "kv watch slip --from 0                              ; --from is 0",
        "lock break nope --token 0 --reason x                ; --token is 0",
        "lock watch a --max-outage none                      ; --max-outage needs --allow-gaps",
        "election transfer nope --to x --token 0             ; --token is 0",
        "election resign nope --id ''                        ; --id is empty",
        "job prune --idle 9d --dry-run=                      ; --dry-run is empty",
        "job prune '' --idle 9d                              ; the prefix is empty",
        "job prune @common/ --idle 9d                        ; the prefix is empty after @common/",
        "kv delete '' --prefix                               ; the prefix is empty",
        "kv delete @common/ --prefix                         ; all keys of the namespace common",
        "lock --shared show nope                             ; Unknown option: '--shared'",
        "lock run -- true                                    ; the name is missing before --",
        "lock run '' -- true                                 ; the argument NAME is empty",
        "lock run env true                                   ; 'true' is not expected here",
        "lock run a env -- true                              ; 'env' is not expected here",
        "lock run a --permits 0 -- true                      ; --permits is 0",
        "election run --id x -- env true                     ; the name is missing before --",
        "job run --schedule @daily --once -- env true        ; the name is missing before --",
        "job run a --schedule @daily --zone '' -- true       ; --zone is empty",
        "job run a --schedule @daily --time-limit 0s -- true ; --time-limit is 0s",
        "group run -- env true                               ; the name is missing before --",
    })
    void theTraceOfAnUnsetVariableIsAnErrorAndChangesNothing(String line, String said) {
        assertSaid("--endpoint {here} " + line, 64, said);
        assertThat(run("kv get slip --endpoint {here}").status()).isEqualTo(1);
    }

    @Test
    void textMayBeEmpty() {
        for (String line : List.of("kv put empty ''", "election run empty --proclaim '' -- true ''")) {
            Run run = run("--endpoint {here} " + line);
            assertThat(run.status()).as(run.err()).isZero();
        }
    }

    @Test
    void anEmptyContextOfKubectlIsAnError() {
        Run run = Run.ofPlugin("restart", "--context", "", "--kubectl", "false");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("--context is empty");
    }

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource({"SYNOD_NAMESPACE, '', kv put slip b",
        "TZ, Asia/Tokyo, job run slip --schedule @daily --once -- true",
        "SYNOD_FINISH_SECONDS, 25s, job run slip --schedule @daily --zone UTC --once -- true"})
    void aMisleadingVariableIsAnError(String variable, String value, String line) throws Exception {
        Process process = Run.inOwnProcess(List.of(filled("--endpoint {here} " + line).split(" ", -1)),
                Map.of(variable, value));
        assertThat(process.waitFor()).isEqualTo(64);
    }

    @Test
    void anErrorOfTheOutputSaysThatTheWriteHasHappened() {
        assertSaid(Run.to(Run.failing("No space left on device"), words("kv put full b --endpoint {here}")),
                74, "No space left | has carried out the request");
        assertThat(run("kv get full --endpoint {here}").out()).isEqualTo("b");
    }

    @Test
    void aTransactionFailsIfItLeavesAValueOut() {
        for (String key : List.of("large/a", "large/b", "large/c")) {
            assertThat(run("kv put " + key + " " + "v".repeat(600_000) + " --endpoint {here}").status())
                    .isZero();
        }
        assertSaid("kv txn --get large/a --get large/b --get large/c --endpoint {here}", 74,
                "the transaction was run | a value is left out");
    }

    @ParameterizedTest(name = "{0} bytes")
    @CsvSource(delimiter = ';', value = {
        "1048577 ; value has 1048577 bytes | allowed: at most 1048576 | VALUE_TOO_LARGE",
        "4000000 ; the request is too large | a value can have at most 1048576 bytes"})
    void anOversizedValueExitsWith64(int bytes, String said) {
        assertSaid(Run.of("kv", "put", "big", "v".repeat(bytes), "--endpoint", filled("{here}")), 64, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "session close 999999 --endpoint {here}              ; session 999999 was never opened here",
        "kv put a b --fence lock:fenced:{stale} --endpoint {here} ; token {stale} | no longer valid | _STALE",
        "kv put a b --fence lock:fenced:8999999999999999 --endpoint {here};"
                + " LOCK fenced was never given out | FENCING_TOKEN_UNKNOWN",
        "lock break nope --reason x --endpoint {here}        ; lock nope is held by nobody | LOCK_NOT_HELD",
        "election transfer nope --to x --endpoint {here}     ; election nope | campaign first",
        "kv get nope --endpoint {here}                       ; there is no key nope",
        "election resign nope --endpoint {here}              ; the election nope has no leader",
    })
    void aMissingObjectOrAFailedConditionExitsWith1(String line, String said) {
        assertSaid(line, 1, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "backup -f {folder}/none/b --admin {admin}; {folder}/none/b cannot be written | is not a folder",
        "backup --into {folder}/none --admin {admin}; {folder}/none cannot be written | is not a folder",
        "backup -f {folder}/token --admin {admin}  ; {folder}/token already exists | choose another file",
    })
    void aFileThatCannotBeWrittenExitsWith73(String line, String said) {
        assertSaid(line, 73, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "status --tls-cert {token} --tls-key {token} --tls-ca {token}; {token} contains no",
    })
    void aCertificateThatCannotBeUsedExitsWith78(String line, String said) {
        assertSaid(line, 78, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "status --tls-cert {folder}/none --tls-key a --tls-ca a; {folder}/none | does not exist",
        "status --tls-cert {token} --tls-key {token} --tls-ca {folder}/none; {folder}/none | does not exist",
        "status --tls-cert {token} --tls-key {folder} --tls-ca {token}; {folder} cannot be read",
    })
    void aCertificateThatCannotBeReadExitsWith74(String line, String said) {
        assertSaid(line, 74, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "lock run a --timeout 1s -- true                     ; tried for 1s",
        "lock list                                           ; connection refused",
        "lock show a                                         ; connection refused",
        "lock break a --reason x                             ; connection refused",
        "election run a --id x --timeout 1s -- true          ; tried for 1s",
        "election show a                                     ; connection refused",
        "election watch a                                    ; connection refused",
        "election transfer a --to b                          ; connection refused",
        "election resign a                                   ; connection refused",
        "kv get a                                            ; connection refused",
        "kv put a b                                          ; connection refused",
        "kv delete a                                         ; connection refused",
        "kv txn --if 'a missing' --put a=1                   ; connection refused",
        "kv watch a                                          ; connection refused",
        "session list                                        ; connection refused",
        "session close 1                                     ; connection refused",
        "wait --for ready --timeout 1s                       ; timed out after 1.0 s while waiting for ready",
        "wait --for leader --timeout 1s  ; timed out after 1.0 s while waiting for leader",
    })
    void theErrorForARefusedConnectionNamesTheEndpointAndSaysWhatToDo(String line, String said) {
        int at = line.contains(" -- ") ? line.indexOf(" -- ") : line.length();
        String asked = line.substring(0, at) + " --endpoint {nobody}" + line.substring(at);
        assertSaid(asked, 69, said + "| the sidecar at {nobody} does not answer | synodctl dev | --endpoint");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "status --admin {nobody}; does not answer | connection refused | --admin",
        "status --confirm --admin {nobody}; does not answer | connection refused | --admin",
        "members --admin {nobody}; does not answer | connection refused | --admin",
        "backup -f {folder}/b --admin {nobody}; does not answer | connection refused | --admin",
        "status --admin nowhere.invalid:1                    ; nowhere.invalid:1 | unknown host",
        "kv get a --endpoint nowhere.invalid:1               ; nowhere.invalid:1 | unknown host",
        "kv get a --endpoint unix://{folder}/none            ; {folder}/none | does not answer",
        "kv get a --endpoint {admin}; {admin} | does not support this request | check the port",
        "kv get a --endpoint {http}; {http} | does not support this request | check the port",
    })
    void theErrorForAWrongAddressNamesIt(String line, String said) {
        assertSaid(line, 69, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "lock run a --timeout 1s --endpoint {alone} -- true ; could be opened at {alone} | no quorum",
        "election run a --timeout 1s --endpoint {alone} -- true ; no session could be opened | no quorum",
        "lock list --timeout 1s --endpoint {alone}           ; the cluster has no quorum | NO_LEADER",
        "kv get a --timeout 1s --endpoint {alone}            ; the cluster has no quorum | NO_LEADER",
        "kv put a b --timeout 1s --endpoint {alone}          ; the cluster has no quorum | NO_LEADER",
        "kv delete a --timeout 1s --endpoint {alone}         ; the cluster has no quorum | NO_LEADER",
        "election show a --timeout 1s --endpoint {alone}     ; the cluster has no quorum | NO_LEADER",
        "election transfer a --to b --timeout 1s --endpoint {alone} ; the cluster has no quorum | NO_LEADER",
        "session list --timeout 1s --endpoint {alone}        ; the cluster has no quorum | NO_LEADER",
        "wait --for leader --timeout 1s --endpoint {alone}; the cluster has no quorum |"
                + " use --timeout to wait longer",
        "wait --for ready --timeout 1s --endpoint {alone}    ; the sidecar at {alone} is not ready",
        "status --confirm --admin {admin-alone}              ; no leader with a quorum | NO_QUORUM",
        "backup -f {folder}/b --admin {admin-alone}          ; no leader with a quorum | NO_QUORUM",
    })
    void withoutAQuorumItExitsWith69(String line, String said) {
        // Repeated, because on a busy machine the answer may arrive after the timeout.
        await().untilAsserted(() -> assertSaid(line, 69, said));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {
        "lock list", "lock show fenced -o json", "election show a", "election watch a --count 1",
        "kv get there", "kv get there -o json", "kv get '' --prefix", "kv put there b", "kv delete none",
        "kv txn --if 'there exists' --get there", "kv watch there --from {stale} --count 1",
        "session list -o yaml", "demo counted --rounds 1"})
    void aResultThatCannotBeWrittenExitsWith74(String line) {
        assertThat(run("kv put there a --endpoint {here}").status()).isZero();
        Run run = Run.to(Run.failing("No space left on device"), words(line + " --endpoint {here}"));
        assertThat(run.status()).as(run.err()).isEqualTo(74);
        assertThat(run.err()).contains("standard output cannot be written: No space left on device")
                .hasLineCount(1);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"status", "members -o json", "backup -f -"})
    void anAnswerOfAMemberThatCannotBeWrittenExitsWith74(String line) {
        Run run = Run.to(Run.failing("No space left on device"), words(line + " --admin {admin}"));
        assertThat(run.status()).as(run.err()).isEqualTo(74);
    }
}
