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
            Run.of("lock", "fenced", "--endpoint", here, "--timeout", "30s", "--", "sh", "-c",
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
        "kv put a b --fence ''                               ; --fence is | lock:NAME:TOKEN",
        "kv txn --if '' --put a=b                            ; --if is '' | KEY exists",
        "kv put a -hello                                     ; write -- before such an argument",
        "lock -n other --wait 1s break a --reason x          ; --namespace has no effect before | break",
        "lock a break b --reason x                           ; 'a' has no effect before | break",
        "kv get a b                                          ; Unexpected argument: 'b' | kv get --help",
        "--endpoint x status                                 ; --endpoint x is for | --admin HOST:PORT",
        "session close abc                                   ; 'abc' is not a long",
        "kv get a --timeout soon                             ; 'soon' is not a duration | such as 250ms",
        "kv get a --timeout 0s                               ; --timeout is 0",
        "lock                                                ; the name of the lock is missing",
        "lock a; there is no command to run | write it after --",
        "lock a --wait soon -- true                          ; --wait is 'soon' | such as 250ms",
        "lock a --permits 70000 -- true                      ; --permits is 70000 | 1 to 65536",
        "lock a --shared --permits 2 -- true  ; --shared and --permits cannot be used together",
        "lock break a                                        ; '--reason=TEXT'",
        "elect --id x                                        ; the name of the election is missing",
        "kv put a b --fence lock:1                           ; --fence is lock:1 | lock:NAME:TOKEN",
        "kv get a --endpoint 'x y'; the endpoint is 'x y' | host:port and unix:///path",
        "lock a --endpoint 'x y' -- true; the endpoint is 'x y' | host:port and unix:///path",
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
        "lock ls -- true                                     ; lock ls is a command | lock run ls --"
                + " ./job.sh",
        "lock --wait 5s show -- true                         ; lock show is a command | lock run show --",
        "lock break --reason x -- true                       ; lock break is a command | lock run break --",
        "elect leader -- true                                ; elect leader is a command | election run"
                + " leader --",
        "elect --id x observe -- true                        ; elect observe is a command | election run"
                + " observe --",
        "elect resign -- true                                ; elect resign is a command | election run"
                + " resign --",
    })
    void anInvalidCommandLineExitsWith64(String line, String said) {
        assertSaid(line, 64, said);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "lock 'a b' --endpoint {here} -- true                ; the name of the lock is | a b | allowed: one",
        "lock {long-name} --endpoint {here} -- true; the name of the lock is | of 257 characters |"
                + " at most 256",
        "elect 'a b' --id x --endpoint {here} -- true; the name of the election is | a b | allowed: one",
        "elect a --id '' --endpoint {here} -- true           ; the name of the candidate is | allowed: one",
        "lock a -n x/y --endpoint {here} -- true             ; the namespace | x/y | one name without a /",
        "lock a --ttl 1ms --endpoint {here} -- true          ; ttl is 1 ms | allowed: 1000 to 3600000 ms",
        "kv get 'a b' --endpoint {here}                      ; a b | is not a valid name | NAME_INVALID",
        "kv get {long-name} --endpoint {here}; is not a valid name | 1 to 256 characters | NAME_INVALID",
        "kv get a -n x/y --endpoint {here}                   ; x/y | NAME_INVALID",
        "kv put a b --if-revision -1 --endpoint {here}       ; -1 | allowed: 0 and more",
        "lock show 'a b' --endpoint {here}                   ; a b | NAME_INVALID",
        "elect leader 'a b' --endpoint {here}                ; a b | NAME_INVALID",
        "lock a --endpoint {here} -- ./nothing               ; ./nothing | cannot be run",
    })
    void anInvalidNameOrNumberExitsWith64(String line, String said) {
        assertSaid(line, 64, said);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {
        "lock --endpoint {here} -- ls sh -c 'exit 7'",
        "elect --id x --endpoint {here} -- leader sh -c 'exit 7'"})
    void aLockWithTheNameOfACommandWorksWithTheDashesFirst(String line) {
        Run run = run(line);
        assertThat(run.status()).as(run.err()).isEqualTo(7);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {
        "kv put warned b --namespace '' --endpoint {here}    ; 0 ; --namespace is empty",
        "kv txn --else-put a=b --endpoint {here}             ; 0 ; there is no --if",
        "lock break nope --token 0 --reason x --endpoint {here} ; 1 ; --token is 0",
        "election transfer nope --to x --token 0 --endpoint {here} ; 1 ; --token is 0",
        "job prune --idle 9d --dry-run= --endpoint {here}    ; 0 ; --dry-run has an empty value",
        "job prune '' --idle 9d --endpoint {here}            ; 0 ; the prefix is empty",
        "lock --shared show nope --endpoint {here}           ; 1 ; --shared has no effect",
        "lock run --endpoint {here} -- true                  ; 0 ; the name is missing before --, so 'run'",
        "election run --id x --endpoint {here} -- env true   ; 0 ; the name is missing before --, so 'env'",
    })
    void aSlipThatAScriptMayMeanWorksWithAWarning(String line, int status, String warning) {
        Run run = run(line);
        assertThat(run.status()).as(run.err()).isEqualTo(status);
        assertThat(run.err()).startsWith("synodctl: warning: " + warning);
    }

    @Test
    void anErrorOfTheOutputSaysThatTheWriteHasHappened() {
        assertSaid(Run.to(Run.failing("No space left on device"), words("kv put full b --endpoint {here}")),
                74, "No space left | has carried out the request");
        assertThat(run("kv get full --endpoint {here}").out()).isEqualTo("b");
    }

    @Test
    void aTransactionWarnsOfAValueThatItLeavesOut() {
        for (String key : List.of("large/a", "large/b", "large/c")) {
            assertThat(run("kv put " + key + " " + "v".repeat(600_000) + " --endpoint {here}").status())
                    .isZero();
        }
        assertThat(run("kv txn --get large/a --get large/b --get large/c --endpoint {here}").err())
                .contains("a value exists but is left out");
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
        "kv put a b --fence lock:fenced:999999 --endpoint {here}; LOCK fenced was never given out |"
                + " FENCING_TOKEN_UNKNOWN",
        "lock break nope --reason x --endpoint {here}        ; lock nope is held by nobody | LOCK_NOT_HELD",
        "elect transfer nope --to x --endpoint {here}        ; election nope | campaign first",
        "kv get nope --endpoint {here}                       ; there is no key nope",
        "elect resign nope --endpoint {here}                 ; the election nope has no leader",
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
        "lock a --timeout 1s -- true                         ; tried for 1s",
        "lock ls                                             ; connection refused",
        "lock show a                                         ; connection refused",
        "lock break a --reason x                             ; connection refused",
        "elect a --id x --timeout 1s -- true                 ; tried for 1s",
        "elect leader a                                      ; connection refused",
        "elect observe a                                     ; connection refused",
        "elect transfer a --to b                             ; connection refused",
        "elect resign a                                      ; connection refused",
        "kv get a                                            ; connection refused",
        "kv put a b                                          ; connection refused",
        "kv del a                                            ; connection refused",
        "kv txn --if 'a missing' --put a=1                   ; connection refused",
        "kv watch a                                          ; connection refused",
        "session ls                                          ; connection refused",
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
        "lock a --timeout 1s --endpoint {alone} -- true  ; no session could be opened at {alone} | no quorum",
        "elect a --id x --timeout 1s --endpoint {alone} -- true ; no session could be opened | no quorum",
        "lock ls --timeout 1s --endpoint {alone}             ; the cluster has no quorum | NO_LEADER",
        "kv get a --timeout 1s --endpoint {alone}            ; the cluster has no quorum | NO_LEADER",
        "kv put a b --timeout 1s --endpoint {alone}          ; the cluster has no quorum | NO_LEADER",
        "kv del a --timeout 1s --endpoint {alone}            ; the cluster has no quorum | NO_LEADER",
        "elect leader a --timeout 1s --endpoint {alone}      ; the cluster has no quorum | NO_LEADER",
        "elect transfer a --to b --timeout 1s --endpoint {alone} ; the cluster has no quorum | NO_LEADER",
        "session ls --timeout 1s --endpoint {alone}          ; the cluster has no quorum | NO_LEADER",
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
        "lock ls", "lock show fenced -o json", "elect leader a", "elect observe a --count 1",
        "kv get there", "kv get there -o json", "kv get '' --prefix", "kv put there b", "kv del none",
        "kv txn --if 'there exists' --get there", "kv watch there --from 1 --count 1", "session ls -o yaml",
        "demo counted --rounds 1"})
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
