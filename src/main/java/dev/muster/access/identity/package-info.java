/** Authenticated callers, and the external principals that roles can be bound to. */
@NullMarked
package dev.muster.access.identity;

import org.jspecify.annotations.NullMarked;
