package dev.synod.node.access;

import dev.synod.node.access.Rules.WrongRuleException;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.tls.Teams;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The clients of one process and their rights. Call it on the event loop, except {@link #refresh}. */
public final class Access {
    private final Tokens tokens;
    private final @Nullable AccessFile file;
    private final RuleLag lag;
    private final Needs needs = new Needs();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile TeamRights ofTeams = new TeamRights(Rules.OPEN, Teams.NONE);
    private volatile boolean servesPaths;

    private Access(Tokens tokens, @Nullable AccessFile file, LongSupplier nanos) {
        this.tokens = tokens;
        this.file = file;
        this.lag = new RuleLag(nanos);
    }

    /**
     * Allows every client everything.
     *
     * @param tokenFile file with the token that calls on loopback must send; null if no token is required
     * @throws IllegalArgumentException if the file contains no token
     */
    public static Access toAll(@Nullable Path tokenFile) {
        return new Access(new Tokens(tokenFile, null, System::nanoTime), null, System::nanoTime);
    }

    /**
     * Reads tokens and rules. A parameter is null if its setting is not set.
     *
     * @param tokenFile file with the token of the client {@code application}
     * @param clientTokens folder with the tokens of containers
     * @param accessFile file with the rules
     * @throws StartException if a file cannot be used
     */
    public static Access of(@Nullable Path tokenFile, @Nullable Path clientTokens,
            @Nullable Path accessFile) throws StartException {
        return of(tokenFile, clientTokens, accessFile, System::nanoTime);
    }

    /** Like {@link #of(Path, Path, Path)}, with a clock. */
    public static Access of(@Nullable Path tokenFile, @Nullable Path clientTokens, @Nullable Path accessFile,
            LongSupplier nanos) throws StartException {
        try {
            return new Access(new Tokens(tokenFile, clientTokens, nanos),
                    accessFile == null ? null : new AccessFile(accessFile), nanos);
        } catch (IllegalArgumentException e) {
            throw new StartException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()), e);
        } catch (WrongRuleException e) {
            throw new StartException(ExitCode.USAGE, "the access file " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StartException(ExitCode.USAGE, """
                    the access file %s cannot be read: %s; use a file with access rules, or remove the \
                    setting"""
                    .formatted(accessFile, e), e);
        }
    }

    /** Reads the rules again if their file has changed. May block: not on the event loop. */
    public void refresh() {
        lag.forgetOld();
        Rules before = rules();
        if (file != null && file.refresh()) {
            lag.replaced(new TeamRights(before, teams()));
            listeners.forEach(Runnable::run);
        }
    }

    /** Puts a list of teams into force. The agents of other Kubernetes namespaces have no rights. */
    public void admit(Teams teams) {
        if (!teams.equals(ofTeams.teams())) {
            lag.replaced(new TeamRights(rules(), teams()));
            ofTeams = new TeamRights(rules(), teams);
            listeners.forEach(Runnable::run);
        }
    }

    /** The teams that are in force. */
    public Teams teams() {
        return ofTeams.teams();
    }

    /** What this process knows about rights that other members may have earlier. */
    public RuleLag lag() {
        return lag;
    }

    private Rules rules() {
        return file == null ? Rules.OPEN : file.rules();
    }

    /**
     * Runs {@code listener} on the event loop each time after new rules or a new list of teams have come into
     * force. It stays registered as long as the process runs. Any thread may call this.
     */
    public void onChange(Executor eventLoop, Runnable listener) {
        listeners.add(() -> eventLoop.execute(listener));
    }

    /** Whether calls on loopback must send a token. */
    public boolean asksForToken() {
        return tokens.areSet();
    }

    /** The files and folders with the tokens, for messages. */
    public String tokenPlaces() {
        return tokens.locations();
    }

    /** Whether there are rules. */
    public boolean hasRules() {
        return file != null;
    }

    /** Records that this process serves a protocol whose names are paths. Any thread may call it. */
    public void servePaths() {
        servesPaths = true;
    }

    /** Whether {@link PathRights} have an effect in this process. */
    public boolean servesPaths() {
        return servesPaths;
    }

    /** Looks for removed tokens every second, and reports them to the listeners of {@link #onChange}. */
    public void watchTokens(ScheduledExecutorService eventLoop) {
        if (tokens.hasFolder()) {
            var _ = eventLoop.scheduleWithFixedDelay(() -> {
                if (tokens.confirmRemovals()) {
                    listeners.forEach(Runnable::run);
                }
            }, 1, 1, TimeUnit.SECONDS);
        }
    }

    /** Whether the client is a container whose token was removed. A replaced token does not count. */
    public boolean isRemoved(Caller caller) {
        return tokens.isRemoved(caller);
    }

    /** The client with this token; null if there is none. */
    public @Nullable Caller callerOf(String token) {
        return tokens.callerOf(token);
    }

    /** The current rights of a client. */
    public Rights rightsOf(Caller caller) {
        Rules rules = rules();
        if (!ofTeams.follow(rules)) {
            ofTeams = new TeamRights(rules, ofTeams.teams());
        }
        return ofTeams.of(caller);
    }

    /** The check of the calls of one method. Allowed reads are not written to the audit log. */
    public CallCheck checkOf(CallRule rule, boolean isRead) {
        return new CallCheck(this, rule, isRead, needs);
    }

    /**
     * The reason why a client may not use a verb on a name, or on all names with this prefix; null if it may.
     */
    public @Nullable String denial(Caller caller, Verb verb, String namespace, String name) {
        Rights rights = rightsOf(caller);
        return rights.allow(verb, namespace, name)
                ? null
                : denial(caller, rights, verb, namespace + '/' + name, namespace);
    }

    /**
     * A message with the client, the denied verb and names, the rights of the client, and where to change
     * them.
     */
    static String denial(Caller caller, Rights rights, Verb verb, String names, String usedNamespace) {
        return """
                the client %s may not %s %s: %s. %sTo change its rights, edit the file given by \
                --access-file, or, on Kubernetes, spec.access of the CoordinationCluster"""
                .formatted(caller.shownName(), verb.word(), names, rights.alternatives(verb),
                        rights.advice(usedNamespace));
    }
}
