package dev.synod.state;

/**
 * The memory of the replies that would stay stored after a request has acknowledged earlier ones.
 *
 * @param team the Kubernetes namespace of the request's session
 * @param teamBytes for all sessions of that team
 * @param sessionBytes for the session of the request
 */
public record StoredReplies(String team, long teamBytes, long sessionBytes) {}
