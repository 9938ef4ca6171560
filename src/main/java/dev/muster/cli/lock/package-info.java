/** {@code muster lock}. */
@NullMarked
package dev.muster.cli.lock;

import org.jspecify.annotations.NullMarked;
