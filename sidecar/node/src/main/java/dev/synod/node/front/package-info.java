/**
 * The interface between the process and the protocols that applications speak. Each protocol has one package
 * below this one, which implements {@link dev.synod.node.front.FrontEnd}.
 *
 * <p>A front end gets the member, or the links of an agent, and says which ports to open.
 */
@NullMarked
package dev.synod.node.front;

import org.jspecify.annotations.NullMarked;
