/** A bridge's clients for the instances and the configurations of a Nacos server. */
@NullMarked
package dev.muster.bridge.nacos;

import org.jspecify.annotations.NullMarked;
