/** Recent changes, which watchers pull by revision. A watcher that stops reading costs nothing. */
@NullMarked
package dev.muster.store.watch;

import org.jspecify.annotations.NullMarked;
