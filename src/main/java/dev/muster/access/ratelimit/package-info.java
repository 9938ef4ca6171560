/** Request rate limits, and the cluster settings that configure them. */
@NullMarked
package dev.muster.access.ratelimit;

import org.jspecify.annotations.NullMarked;
