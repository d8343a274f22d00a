/** Tests of the settings. */
@NullUnmarked
package dev.synod.node.settings;

import org.jspecify.annotations.NullUnmarked;
