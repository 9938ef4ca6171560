/** Protocol adapters. Each decodes a request, calls a service and encodes the result. */
@NullMarked
package dev.muster.protocol;

import org.jspecify.annotations.NullMarked;
