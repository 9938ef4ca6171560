/**
 * A Stork service discovery and registrar of type {@code muster}. Stork loads them as services, so
 * applications do not use these classes directly.
 */
@NullMarked
package dev.muster.quarkus.stork;

import org.jspecify.annotations.NullMarked;
