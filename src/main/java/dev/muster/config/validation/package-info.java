/** Checks a directory's files without a server, by the server's own planner and loader. */
@NullMarked
package dev.muster.config.validation;

import org.jspecify.annotations.NullMarked;
