package dev.synod.cli.kubectl;

import java.util.List;

/** The sidecars in which the plugin can start synodctl: the members of a cluster, or the agents of a team. */
interface Sidecars {
    /** Runs in their namespace. */
    Kubectl kubectl();

    String namespace();

    /**
     * The pods that are best suited now, or throws why there are none.
     *
     * @param avoided a pod that has failed; may be empty
     */
    List<String> candidates(String avoided);
}
