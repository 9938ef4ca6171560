/** The Nacos protocol: gRPC for 2.x and 3.x clients, and the HTTP APIs. */
@NullMarked
package dev.muster.protocol.nacos;

import org.jspecify.annotations.NullMarked;
