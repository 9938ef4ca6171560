/** The version of this build. */
@NullMarked
package dev.muster.version;

import org.jspecify.annotations.NullMarked;
