/** A bridge's client for a Nacos server. */
@NullMarked
package dev.muster.bridge.nacos;

import org.jspecify.annotations.NullMarked;
