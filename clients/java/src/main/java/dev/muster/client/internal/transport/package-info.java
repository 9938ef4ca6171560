/** HTTP requests and responses, server selection and backoff. Not part of the public API. */
@NullMarked
package dev.muster.client.internal.transport;

import org.jspecify.annotations.NullMarked;
