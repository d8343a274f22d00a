package dev.synod.client;

/**
 * The registration of a listener. Closing it ends the calls to the listener, except for one that is already
 * running.
 */
public interface Subscription extends AutoCloseable {
    @Override
    void close();
}
