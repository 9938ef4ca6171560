/** Git sources: their stored settings and status, and the leader task that syncs them. */
@NullMarked
package dev.muster.gitsource;

import org.jspecify.annotations.NullMarked;
