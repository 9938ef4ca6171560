/** Operations on bridges to other registries. */
@NullMarked
package dev.muster.bridge.service;

import org.jspecify.annotations.NullMarked;
