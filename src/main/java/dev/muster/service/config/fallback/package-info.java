/** Reads and watches the first item that exists among several candidates. */
@NullMarked
package dev.muster.service.config.fallback;

import org.jspecify.annotations.NullMarked;
