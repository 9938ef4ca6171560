/** Sessions, which own ephemeral nodes, instances and locks. */
@NullMarked
package dev.muster.store.session;

import org.jspecify.annotations.NullMarked;
