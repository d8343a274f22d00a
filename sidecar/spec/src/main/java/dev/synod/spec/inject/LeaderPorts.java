package dev.synod.spec.inject;

import java.util.LinkedHashMap;
import java.util.Map;

/** The ports of an agent in front of an application, on which the injection and the agent must agree. */
public final class LeaderPorts {
    /** The most ports of an application. */
    public static final int COUNT_MAX = 8;

    private static final int GATE = 7_405;
    private static final int ROUTE = 7_407;
    private static final int LINK = 7_408;
    private static final int STEP = 10;

    private LeaderPorts() {}

    /** The port of the gate or the route for the application's port with this index; 0 selects a free one. */
    public static int number(int first, int index) {
        return first == 0 ? 0 : first + STEP * index;
    }

    /** The ports by their names in the pod, for an application with this number of ports. */
    static Map<String, Integer> named(int count, boolean hasRoute) {
        Map<String, Integer> ports = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            String suffix = i == 0 ? "" : "-" + (i + 1);
            ports.put("synod-leader" + suffix, number(GATE, i));
            if (hasRoute) {
                ports.put("synod-route" + suffix, number(ROUTE, i));
                ports.put("synod-link", LINK);
            }
        }
        return ports;
    }
}
