/** Configuration services. */
@NullMarked
package dev.muster.service.config;

import org.jspecify.annotations.NullMarked;
