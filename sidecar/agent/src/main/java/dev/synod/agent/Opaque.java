package dev.synod.agent;

/** A message or an error that the agent passes from a member to an application without reading it. */
public interface Opaque {}
