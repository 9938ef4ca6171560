/** The REST API of bridges. */
@NullMarked
package dev.muster.protocol.rest.discovery.bridge;

import org.jspecify.annotations.NullMarked;
