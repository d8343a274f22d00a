package dev.synod.node.access;

import com.google.protobuf.Message;
import java.util.function.BiConsumer;

/**
 * The rights that the calls of one method need.
 *
 * @param method name of the method, for example {@code LockService/GetLock}
 * @param words description of these rights for the documentation
 * @param needs adds the needed rights of one request to {@link Needs}
 */
public record CallRule(String method, String words, BiConsumer<Message, Needs> needs) {}
