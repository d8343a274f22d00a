package dev.synod.operator.model;

import dev.synod.operator.plan.Slot;
import java.util.regex.Pattern;

/**
 * Writes the names of pods into messages. The plan does not know the name of the cluster and writes a
 * {@link Slot} as "voter 2", but people know this member as orders-2.
 */
public final class PodNames {
    /** A UUID may follow "voter" too, and may begin with digits. */
    private static final Pattern SLOT = Pattern.compile("((?<=pod )of )?\\b(voter|observer) (\\d{1,5})\\b");

    private PodNames() {}

    /** Returns the message with the name of the pod for each place that it mentions. */
    public static String in(String message, Names names) {
        return SLOT.matcher(message).replaceAll(found -> {
            int ordinal = Integer.parseInt(found.group(3));
            return names.pod(found.group(2).equals("voter") ? Slot.voter(ordinal) : Slot.observer(ordinal));
        });
    }
}
