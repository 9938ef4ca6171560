/** Release history, diffs and rollbacks. */
@NullMarked
package dev.muster.service.config.history;

import org.jspecify.annotations.NullMarked;
