package dev.synod.node.front.http;

import dev.synod.bytes.Bytes;

/**
 * An answer of the HTTP API.
 *
 * @param status HTTP status
 * @param json the body: a JSON object
 */
public record HttpReply(int status, Bytes json) {}
