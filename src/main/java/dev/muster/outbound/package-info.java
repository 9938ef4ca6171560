/** The addresses that a node may connect to on a client's behalf, and the HTTP client for them. */
@NullMarked
package dev.muster.outbound;

import org.jspecify.annotations.NullMarked;
