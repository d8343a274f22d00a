package dev.synod.state.tree;

/**
 * Something that a client has proved about itself.
 *
 * @param scheme {@code ip}, {@code digest} or {@code super}
 * @param id an address; or a user, a colon and the digest of the user's password
 */
public record AuthId(String scheme, String id) {
    /** The scheme of a client that may do everything. */
    public static final String SUPER = "super";
}
