/** Tests of the gate, the check and their settings. */
@NullUnmarked
package dev.synod.node.leader;

import org.jspecify.annotations.NullUnmarked;
