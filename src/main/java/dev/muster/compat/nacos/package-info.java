/** Nacos's model of services and instances, shared by the Nacos API and the bridge's client. */
@NullMarked
package dev.muster.compat.nacos;

import org.jspecify.annotations.NullMarked;
