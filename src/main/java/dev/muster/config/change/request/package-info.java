/** Creates, reviews, schedules and publishes change requests. */
@NullMarked
package dev.muster.config.change.request;

import org.jspecify.annotations.NullMarked;
