/** The replicated records of automatic restarts: consents, permits and the pause. */
@NullMarked
package dev.muster.config.restart;

import org.jspecify.annotations.NullMarked;
