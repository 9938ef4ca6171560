/** The types that all steps share: the client, its layers, the limits and the error. */
@NullMarked
package dev.muster.config.effective.layer;

import org.jspecify.annotations.NullMarked;
