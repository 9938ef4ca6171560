/** Raw access to the replicated tree. */
@NullMarked
package dev.muster.service.tree;

import org.jspecify.annotations.NullMarked;
