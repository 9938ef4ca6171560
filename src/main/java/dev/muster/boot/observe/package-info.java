/** Health probes and metrics. */
@NullMarked
package dev.muster.boot.observe;

import org.jspecify.annotations.NullMarked;
