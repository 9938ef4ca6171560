/** The addresses that a node may connect to on a client's behalf, and HTTP clients for them. */
@NullMarked
package dev.muster.outbound;

import org.jspecify.annotations.NullMarked;
