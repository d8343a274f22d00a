package dev.synod.state;

/**
 * A place in a snapshot. Places are compared field by field, in this order.
 *
 * @param type the type of the element, which is the first byte of its encoded form
 * @param group the number of a session, or 0
 * @param name the name of a lock or an election, a key, or empty
 * @param number a number that distinguishes elements with equal fields before it
 * @param owner an owner that distinguishes elements with equal fields before it
 */
public record Place(int type, long group, String name, long number, String owner)
        implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
        int order = Integer.compare(type, other.type);
        order = order != 0 ? order : Long.compare(group, other.group);
        order = order != 0 ? order : name.compareTo(other.name);
        order = order != 0 ? order : Long.compare(number, other.number);
        return order != 0 ? order : owner.compareTo(other.owner);
    }
}
