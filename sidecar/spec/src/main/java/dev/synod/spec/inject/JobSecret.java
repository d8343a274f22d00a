package dev.synod.spec.inject;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The variable by which an application recognizes the requests of its agent. Its value has a random part,
 * because other pods can learn the uid of a pod. It also has the uid, because the pods of one template, and
 * the copies of a pod, share the random part.
 */
final class JobSecret {
    private static final String VARIABLE = "SYNOD_JOB_SECRET";
    /** Not SYNOD_POD_UID, which is a setting of the agent. */
    private static final String UID = "SYNOD_JOB_POD_UID";
    private static final String SUFFIX = "-$(" + UID + ")";
    private static final Pattern DRAWN = Pattern.compile("[0-9a-f]{32}" + Pattern.quote(SUFFIX));

    private JobSecret() {}

    /**
     * Gives all containers the secret, and keeps that of an earlier call. If an application sets the variable
     * itself, only the agent gets a copy. Without jobs, it removes what an earlier call has added.
     *
     * @return whether it has drawn a new secret
     */
    static boolean write(List<Map<String, Object>> applications, Map<String, Object> agent, boolean hasJobs)
            throws InjectionException {
        List<Map<String, Object>> all = Stream.concat(applications.stream(), Stream.of(agent)).toList();
        Optional<String> earlier =
                entries(all).filter(JobSecret::isDrawn).map(it -> Fields.text(it, "value")).findFirst();
        for (Map<String, Object> container : all) {
            Fields.list(container, "env").removeIf(it -> isDrawn(it) || Fields.text(it, "name").equals(UID));
        }
        Fields.list(agent, "env").removeIf(it -> Fields.text(it, "name").equals(VARIABLE));
        if (!hasJobs) {
            return false;
        }
        Optional<Object> own = entries(applications).findFirst();
        if (own.isPresent()) {
            Fields.createdList(agent, "env").addFirst(copy(own.get()));
            return false;
        }
        String value = earlier.orElseGet(() -> UUID.randomUUID().toString().replace("-", "") + SUFFIX);
        for (Map<String, Object> container : all) {
            // They come first, because Kubernetes expands $(NAME) only for earlier variables.
            Fields.createdList(container, "env").addAll(0, List.of(Fields.variable(UID, "metadata.uid"),
                    Fields.of("name", VARIABLE, "value", value)));
        }
        return earlier.isEmpty();
    }

    private static Map<String, Object> copy(Object own) throws InjectionException {
        String value = Fields.text(own, "value");
        if (Fields.object(own, "valueFrom").isEmpty() && (value.isEmpty() || value.contains("$("))) {
            throw new InjectionException("""
                    the variable SYNOD_JOB_SECRET is empty or refers to another variable; remove it to get a \
                    random secret, or take it from a Secret with valueFrom""");
        }
        return new LinkedHashMap<>(Fields.object(own));
    }

    private static Stream<Object> entries(List<Map<String, Object>> containers) {
        return containers.stream().flatMap(container -> Fields.list(container, "env").stream())
                .filter(it -> Fields.text(it, "name").equals(VARIABLE));
    }

    private static boolean isDrawn(Object variable) {
        return Fields.text(variable, "name").equals(VARIABLE)
                && DRAWN.matcher(Fields.text(variable, "value")).matches();
    }
}
