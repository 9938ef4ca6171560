/** Writes documents, and edits them while keeping comments and order. */
@NullMarked
package dev.muster.format.edit;

import org.jspecify.annotations.NullMarked;
