/** Reports which instances and consumers have moved to Muster from another registry. */
@NullMarked
package dev.muster.bridge.migration;

import org.jspecify.annotations.NullMarked;
