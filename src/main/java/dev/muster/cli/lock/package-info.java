/** {@code muster lock}, and the lease that holds a lock. */
@NullMarked
package dev.muster.cli.lock;

import org.jspecify.annotations.NullMarked;
