/** Operations on a namespace's Git source. */
@NullMarked
package dev.muster.service.config.source;

import org.jspecify.annotations.NullMarked;
