/** Finds the processes whose credentials or grants do not suffice, now or after a change. */
@NullMarked
package dev.muster.service.config.denial;

import org.jspecify.annotations.NullMarked;
