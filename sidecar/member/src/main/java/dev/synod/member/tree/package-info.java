/**
 * The part of a member that serves clients of ZooKeeper: the order of their requests, their watches, and how
 * long they may be answered.
 *
 * <p>In: {@link dev.synod.member.tree.TreeInput}. Out: {@link dev.synod.member.tree.TreeOutput}. It acts
 * through {@link dev.synod.member.PartHost}, and is deterministic like the member.
 */
@NullMarked
package dev.synod.member.tree;

import org.jspecify.annotations.NullMarked;
