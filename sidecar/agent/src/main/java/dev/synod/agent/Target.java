package dev.synod.agent;

/**
 * A place where a member may be.
 *
 * @param name the {@code host:port} for which its certificate must be valid
 * @param address its {@code ip:port}, with brackets for IPv6
 */
public record Target(String name, String address) {}
