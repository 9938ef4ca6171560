/** Derives the OpenAPI document from the resources. */
@NullMarked
package dev.muster.protocol.rest.openapi;

import org.jspecify.annotations.NullMarked;
