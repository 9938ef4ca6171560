/** Decides from its recorded credential what a running process may read. */
@NullMarked
package dev.muster.config.rights;

import org.jspecify.annotations.NullMarked;
