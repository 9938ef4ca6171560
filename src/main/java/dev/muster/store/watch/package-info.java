/**
 * What just changed: the newest revisions, pulled by revision. A reader that never reads costs
 * nothing.
 */
@NullMarked
package dev.muster.store.watch;

import org.jspecify.annotations.NullMarked;
