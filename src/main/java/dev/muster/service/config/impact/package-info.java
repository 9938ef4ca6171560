/** The effect of a plan on applications and their instances. */
@NullMarked
package dev.muster.service.config.impact;

import org.jspecify.annotations.NullMarked;
