/** Operations on bridges to other registries. */
@NullMarked
package dev.muster.service.discovery.bridge;

import org.jspecify.annotations.NullMarked;
