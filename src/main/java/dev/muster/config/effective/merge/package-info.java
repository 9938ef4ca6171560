/** Merges layers key by key and resolves the references between properties. */
@NullMarked
package dev.muster.config.effective.merge;

import org.jspecify.annotations.NullMarked;
