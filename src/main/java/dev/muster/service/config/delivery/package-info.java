/** Listeners and delivery reports. */
@NullMarked
package dev.muster.service.config.delivery;

import org.jspecify.annotations.NullMarked;
