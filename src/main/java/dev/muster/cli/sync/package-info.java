/** {@code muster sync}, which keeps files in step with a cluster. */
@NullMarked
package dev.muster.cli.sync;

import org.jspecify.annotations.NullMarked;
