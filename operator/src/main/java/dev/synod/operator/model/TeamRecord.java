package dev.synod.operator.model;

import dev.synod.crd.Labels;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The ConfigMap that remembers the Synod namespace of each team, also of a removed one. It has a line
 * {@code NAMESPACE SYNOD-NAMESPACE} for each, or {@code NAMESPACE} if release 0.11.0 gave it none. A second
 * field lists the teams that came with restored data, and whose Synod namespace is not known yet.
 *
 * <p>A team that gets another Synod namespace leaves its values in the previous one. That one gets a line
 * like that of a removed team, under a name that begins with {@code -}, which no team can have.
 *
 * <p>The values of a team outlive the cluster, on volumes and in backups. So the ConfigMap has no owner, and
 * none of the labels by which a restore leaves out the objects of the operator, or Argo CD prunes them.
 */
public final class TeamRecord {
    /** About 512 KiB with the longest names. The teams that were removed first are forgotten first. */
    static final int TEAMS_MAX = 4_096;

    private static final String FIELD = "teams";
    private static final String FORGOTTEN = "unknown";
    private static final Pattern LINE = Pattern.compile("([-a-z0-9]{1,63})(?: ([A-Za-z0-9._-]{1,63}))?");

    private TeamRecord() {}

    /** Whether a ConfigMap is the record of this cluster, or of an earlier one with its name. */
    public static boolean isOf(Names names, ConfigMap stored) {
        Map<String, String> labels = stored.getMetadata().getLabels();
        return labels != null && names.cluster().equals(labels.get(Labels.TEAMS_OF));
    }

    /** A new map of the teams in the stored order, each with its own Synod namespace if it has one. */
    public static Map<String, Optional<String>> read(@Nullable ConfigMap stored) {
        Map<String, Optional<String>> teams = new LinkedHashMap<>();
        if (stored != null && stored.getData() != null) {
            stored.getData().getOrDefault(FIELD, "").lines().map(line -> LINE.matcher(line.strip()))
                    .filter(Matcher::matches)
                    .forEach(line -> teams.put(line.group(1), Optional.ofNullable(line.group(2))));
        }
        return teams;
    }

    /** The teams that wait because their Synod namespace was not restored. */
    public static Set<String> forgotten(ConfigMap stored) {
        String teams = stored.getData() == null ? "" : stored.getData().getOrDefault(FORGOTTEN, "");
        return teams.lines().collect(Collectors.toSet());
    }

    /**
     * The desired ConfigMap, with all that others have added to the existing one.
     *
     * @param earlier all teams that were known before
     * @param forgotten the teams whose Synod namespace was not restored
     */
    public static ConfigMap configMap(Names names, @Nullable ConfigMap stored, Teams current,
            Map<String, Optional<String>> earlier, Set<String> forgotten) {
        Map<String, Optional<String>> teams = new LinkedHashMap<>();
        current.accepted().allow()
                .forEach(team -> teams.put(team.namespace(), Optional.ofNullable(team.synodNamespace())));
        earlier.forEach((team, own) -> {
            if (!teams.computeIfAbsent(team, _ -> own).equals(own) && own.isPresent()) {
                teams.putIfAbsent("-" + HexFormat.of().toHexDigits(own.get().hashCode()), own);
            }
        });
        String lines = teams.entrySet().stream().limit(TEAMS_MAX)
                .map(team -> team.getKey() + team.getValue().map(own -> " " + own).orElse("") + "\n")
                .collect(Collectors.joining());
        ConfigMapBuilder record = stored != null
                ? new ConfigMapBuilder(stored)
                : new ConfigMapBuilder().withNewMetadata().withName(names.teams())
                        .withNamespace(names.namespace()).addToLabels(Labels.TEAMS_OF, names.cluster())
                        .endMetadata();
        Set<String> waiting = new TreeSet<>(forgotten);
        waiting.removeAll(teams.keySet());
        record.removeFromData(FORGOTTEN);
        if (!waiting.isEmpty()) {
            record.addToData(FORGOTTEN, String.join("\n", waiting));
        }
        return record.addToData(FIELD, lines).build();
    }
}
