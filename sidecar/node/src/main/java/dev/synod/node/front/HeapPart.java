package dev.synod.node.front;

/**
 * One line in the budget of the heap.
 *
 * @param what the user of the memory
 * @param bytes its maximum
 * @param limit the setting or mechanism that enforces the maximum
 */
public record HeapPart(String what, long bytes, String limit) {}
