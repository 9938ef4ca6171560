/** REST endpoints for configuration items. */
@NullMarked
package dev.muster.protocol.rest.config;

import org.jspecify.annotations.NullMarked;
